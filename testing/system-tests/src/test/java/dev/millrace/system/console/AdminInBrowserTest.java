package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An administrator goes through the pages under "Manage".
@Tag("full")
final class AdminInBrowserTest extends AbstractConsoleTest {
  @Test
  void anAdministratorManagesPeopleBucketsMachinesAndLinks()
      throws IOException, InterruptedException {
    try (Window window = firstRun()) {
      window.follow("People");
      window.press("New account");
      window.fill("Name", "anna");
      window.fill("Password", PASSWORD);
      window.fill("Password again", PASSWORD);
      window.check("new-account");
      window.press("Make the account");
      window.seePage("anna");
      window.press("Give rights");
      window.find(AriaRole.COMBOBOX, "Bucket").selectOption(ADMINISTRATOR);
      window.check("give-rights");
      window.press("Give the rights");
      window.find(AriaRole.BUTTON, "Take away the rights on admin").waitFor();
      window.check("person");
      window.press("Attach a policy");
      window.find(AriaRole.COMBOBOX, "Policy").selectOption("readonly");
      window.press("Attach the policy");
      window.find(AriaRole.BUTTON, "Detach readonly").waitFor();
      window.follow("readonly");
      window.seePage("Policies");
      window.press("Edit readonly");
      window.find(AriaRole.TEXTBOX, "Policy, as JSON").waitFor();
      window.check("policy");
      window.press("Save the policy");
      window.see("Saved the policy");
      window.check("policies");

      window.follow("People");
      window.press("New group");
      window.fill("Name", "nurses");
      window.press("Make the group");
      window.find(AriaRole.COMBOBOX, "Account").selectOption("anna");
      window.press("Add to the group");
      window.see("has 1 member");
      window.check("group");
      window.follow("People");
      window.seePage("People");
      window.check("people");

      window.follow("Settings");
      window.press("How long anna keeps files");
      window.find(AriaRole.SPINBUTTON, "Days to keep an old version (optional)").fill("30");
      window.check("keep");
      window.press("Save the rule");
      window.find(AriaRole.CELL, "30 days").waitFor();
      window.check("settings");

      window.follow("Machines");
      window.press("Check all stored bytes");
      window.see("found no damage");
      window.check("machines");

      assertThat(
              cli.shell(
                      "echo text | $MILLRACE put - admin/note.txt && $MILLRACE share admin/note.txt")
                  .out())
          .contains("/s/");
      window.follow("Shared links");
      window.follow("Links of all accounts");
      window.see("admin/note.txt");
      window.check("links");
      window.press("Revoke the link to admin/note.txt");
      window.press("Revoke the link");
      window.see("No links yet");

      window.follow("Audit log");
      window.see("add member");
      window.check("audit");
    }
  }
}
