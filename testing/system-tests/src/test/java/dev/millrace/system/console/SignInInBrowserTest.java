package dev.millrace.system.console;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.FreePorts;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An invitation, the second factor, the idle limit and a quota. `zbarimg` and `oathtool` are the
/// phone.
@Tag("full")
@Tag("needs:oathtool")
@Tag("needs:zbarimg")
final class SignInInBrowserTest extends AbstractConsoleTest {
  @Test
  void anInvitedPersonChoosesAPasswordAndSetsUpTheDemandedFactor() throws Exception {
    try (Window admin = firstRun();
        Window anna = stranger()) {
      String link = invite(admin);
      anna.open(link);
      anna.see("Welcome, Anna <Müller>");
      anna.checkBothWidths("invitation");
      anna.fill("Password", PASSWORD);
      anna.fill("Confirm password", PASSWORD);
      anna.press("Set password");
      anna.see("My account");

      admin.open("/account");
      admin.checkBothWidths("account");
      admin.press("Set up");
      admin.fill("Your password", PASSWORD);
      admin.press("Continue");
      enrol(admin, "Continue", "dialog");
      admin.see("Enabled. Signing in");
      demand(admin);

      anna.open(link);
      anna.see("it has already been used");
      anna.fill("Username", "Anna@Example.org");
      anna.fill("Password", PASSWORD);
      anna.press("Sign in");
      String recovery = enrol(anna, "Sign in", "page");
      anna.seePage("Overview");

      // The overview keeps its event stream open, and the session ends all the same.
      anna.page()
          .getByText("Your session has expired. Reload")
          .waitFor(new Locator.WaitForOptions().setTimeout(150_000));
      anna.follow("Files");
      anna.see("Sign in again to continue");
      anna.fill("Password", PASSWORD);
      anna.press("Sign in");
      anna.fill("Code", "12345");
      anna.press("Sign in");
      anna.see("it is incorrect");
      anna.checkBothWidths("session-code");
      anna.fill("Code", recovery);
      anna.press("Sign in");
      anna.see("Signed in.");
    }
  }

  @Test
  void aLoginIsRefusedOrApprovedInTheConsole() throws Exception {
    try (Window admin = firstRun();
        Window other = stranger()) {
      Cli pc = Cli.of(folder.resolve("pc"), folder);
      URI console = URI.create(admin.page().url()).resolve("/");
      assertThat(
              logIn(
                  pc,
                  console,
                  1,
                  address -> {
                    admin.open(address);
                    admin.checkBothWidths("approve");
                    admin.press("Deny");
                    admin.see("Denied the request");
                  }))
          .contains("it was refused");
      assertThat(
              logIn(
                  pc,
                  console,
                  0,
                  address -> {
                    other.open(address);
                    other.fill("Username", ADMINISTRATOR);
                    other.fill("Password", PASSWORD);
                    other.press("Sign in");
                    other.see("show the code " + address.substring(address.indexOf('=') + 1));
                    other.press("Approve");
                    other.see("Approved.");
                  }))
          .contains(" as admin;");
      assertThat(run(pc, 0, "$MILLRACE users tokens admin")).contains("millrace login");
    }
  }

  @Test
  void aQuotaIsSetShownAndNamedInARefusal() throws Exception {
    try (Window admin = firstRun()) {
      run(
          cli,
          0,
          "head -c 950K /dev/zero > scan; $MILLRACE mb ward; $MILLRACE put scan ward/first");
      admin.open("/settings");
      admin.press("Quota for ward");
      admin.fill("Size limit (optional)", "1 MiB");
      admin.checkBothWidths("quota");
      admin.press("Save");
      admin.see("Saved the quota");
      for (String page : List.of("settings", "files", "")) {
        admin.open("/" + page);
        admin.see(page.isEmpty() ? "has used 92 % of its quota" : "1 file, ");
        admin.checkBothWidths("quota-at-" + page);
      }
      admin.open("/files/ward");
      admin.drop(folder.resolve("scan"));
      admin.see("quota of bucket 'ward'");
      admin.check("quota-refusal");
    }
  }

  private static String invite(Window admin) {
    admin.open("/people");
    admin.press("New account");
    admin.fill("Username", "anna");
    admin.fill("Full name (optional)", "Anna <Müller>");
    admin.fill("Email address (optional)", "anna@example.org");
    admin.checkBothWidths("new-account");
    admin.press("Create account");
    String link = admin.page().inputValue("#copy");
    admin.check("invitation-link");
    admin.follow("Close");
    admin.seePage("anna");
    admin.checkBothWidths("person");
    admin.follow("People");
    admin.see("Anna <Müller>");
    admin.checkBothWidths("people");
    return link;
  }

  private static void demand(Window admin) {
    admin.open("/people/sign-in");
    admin.page().locator("#ldap summary").click();
    admin.fill("Servers", "ldap://127.0.0.1:" + FreePorts.next());
    admin.checkBothWidths("sign-in-settings");
    admin.press("Test");
    admin.see("no connection");
    admin.checkBothWidths("sign-in-test");
    admin.press("Close");
    admin.page().selectOption("#sign-in-second-factor", "everyone");
    admin.fill("Idle timeout in minutes", "1");
    admin.press("Save");
    admin.see("Saved the sign-in settings");
  }

  /// Scans the QR code, enters its first code, and returns a recovery code.
  private String enrol(Window window, String button, String place) throws Exception {
    window
        .page()
        .locator(".qr")
        .screenshot(new Locator.ScreenshotOptions().setPath(folder.resolve("qr.png")));
    window.checkBothWidths("enrolment-" + place);
    window.fill(
        "Code",
        run(
            cli,
            0,
            "oathtool --totp --base32 $(zbarimg -q --nodbus qr.png | sed 's/.*secret=//; s/&.*//')"));
    window.press(button);
    String recovery = window.page().locator(".recovery code").first().innerText();
    window.checkBothWidths("recovery-" + place);
    window.follow("I have saved them");
    return recovery;
  }
}
