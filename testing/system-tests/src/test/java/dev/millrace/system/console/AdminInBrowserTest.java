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
      window.fill("Username", "anna");
      window.fill("Password", PASSWORD);
      window.fill("Confirm password", PASSWORD);
      window.check("new-account");
      window.press("Create account");
      window.seePage("anna");
      window.press("Grant access");
      window.find(AriaRole.COMBOBOX, "Bucket").selectOption(ADMINISTRATOR);
      window.check("give-rights");
      window.press("Grant");
      window.find(AriaRole.BUTTON, "Revoke permissions on admin").waitFor();
      window.check("person");
      window.press("Attach policy");
      window.find(AriaRole.COMBOBOX, "Policy").selectOption("readonly");
      window.press("Attach");
      window.find(AriaRole.BUTTON, "Detach readonly").waitFor();
      window.follow("readonly");
      window.seePage("Policies");
      window.press("Edit readonly");
      window.find(AriaRole.TEXTBOX, "Policy document (JSON)").waitFor();
      window.check("policy");
      window.press("Save policy");
      window.see("Saved the policy");
      window.check("policies");

      window.follow("People");
      window.press("New group");
      window.fill("Name", "nurses");
      window.press("Create group");
      window.find(AriaRole.COMBOBOX, "Account").selectOption("anna");
      window.press("Add to group");
      window.see("1 member.");
      window.check("group");
      window.follow("People");
      window.seePage("People");
      window.check("people");

      window.follow("Settings");
      window.press("Retention for anna");
      window.find(AriaRole.SPINBUTTON, "Days to keep old versions (optional)").fill("30");
      window.check("keep");
      window.press("Save rule");
      window.find(AriaRole.CELL, "30 days").waitFor();
      window.check("settings");

      window.follow("Machines");
      window.press("Verify integrity");
      window.see("found no damage");
      window.page().locator("[data-resource=CPU] canvas").waitFor();
      window.checkBothWidths("machines");

      assertThat(
              cli.shell(
                      "echo text | $MILLRACE put - admin/note.txt && $MILLRACE share admin/note.txt")
                  .out())
          .contains("/s/");
      window.follow("Shared links");
      window.follow("Show everyone’s links");
      window.see("admin/note.txt");
      window.check("links");
      window.press("Revoke the link to admin/note.txt");
      window.press("Revoke link");
      window.see("No links yet");

      window.follow("Audit log");
      window.see("add member");
      window.check("audit");
    }
  }
}
