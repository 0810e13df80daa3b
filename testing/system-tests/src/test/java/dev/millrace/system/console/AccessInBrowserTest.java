package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An administrator finds a public file, sees who read it, and ends the access.
@Tag("full")
@Tag("needs:curl")
final class AccessInBrowserTest extends AbstractConsoleTest {
  private static final String PUBLISH =
      """
      set -ea
      eval "$($MILLRACE users key anna --label monitor --expires 30d)"
      $MILLRACE users key anna --label viewer --only anna/bed-1 --rights read >&2
      curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'x-amz-acl: public-read' \
        -X PUT -d pulse "$AWS_ENDPOINT_URL/anna/bed-1/ecg.csv"
      curl -fsS "$AWS_ENDPOINT_URL/anna/bed-1/ecg.csv"
      """;

  @Test
  void aPublicFileIsNamedAndClosed() throws IOException, InterruptedException {
    try (Window window = firstRun()) {
      cli.run("users", "add", "anna");
      cli.run("access", "--allow", "public", "--user", "anna");
      Cli.Result published = cli.shell(PUBLISH);
      assertThat(published.out()).as(published.err()).isEqualTo("pulse");
      window.follow("Overview");
      window.see("Public access is enabled for anna/bed-1/ecg.csv");
      window.checkBothWidths("public");
      window.follow("Review public access");
      window.seePage("Access");
      window.checkBothWidths("access");
      window.open("/audit?file=anna/bed-1/");
      window.see("(anonymous)");
      window.checkBothWidths("audit-of-file");
      assertThat(window.download(window.find(AriaRole.LINK, "Export as CSV")))
          .content()
          .contains("\"download\",\"anna/bed-1/ecg.csv@");
      window.press("Verify");
      window.see("Audit log verified");
      window.checkBothWidths("audit-verified");
      window.open("/account");
      window.press("New access key");
      window.see("Restrict to bucket or folder");
      window.checkBothWidths("new-key");
      window.open("/files/anna?folder=bed-1/");
      window.follow("ecg.csv");
      window.see("Manage access");
      window.checkBothWidths("file-links");
      window.open("/people/users/anna");
      window.see("the ACL of a version");
      window.see("Restricted to: anna/bed-1/ (read)");
      window.checkBothWidths("person-access");
      window.press("Revoke permissions on anna");
      window.seePage("Access");
      window.checkBothWidths("remaining");
      window.press("Revoke the access of (everyone) to anna/bed-1/ecg.csv");
      window.press("Revoke access");
      window.see("Revoked the access");
      assertThat(cli.run("access", "anna").out()).contains("(home)").doesNotContain("public");

      window.press("Add person or group");
      window.page().selectOption("#who", "users/anna");
      window.page().check("[value=EDITOR]");
      window.checkBothWidths("add-person");
      window.press("Add");
      window.see("Added anna as Editor");
      window.find(AriaRole.BUTTON, "Remove anna").waitFor();
      window.checkBothWidths("members");
      window.open("/access?place=anna/bed-1/ecg.csv");
      window.press("Add person or group");
      window.see("everything in anna/bed-1/");
      window.checkBothWidths("add-to-file");
      window.press("Share only this file");
      window.see("Share with a colleague");

      // NetworkAccessTest turns the switch on, in a network of its own.
      window.open("/network");
      window.checkBothWidths("network-off");
      window.find(AriaRole.SWITCH, "Enable network access").click();
      window.see("Enable network access?");
      window.checkBothWidths("network-question");
      window.press("Cancel");
      assertThat(window.find(AriaRole.SWITCH, "Enable network access").isChecked()).isFalse();

      showsHiddenCharacters(window);
    }
    cli.shell("echo '" + PASSWORD + "' | $MILLRACE users add bert --password-stdin");
    try (Window bert = stranger()) {
      bert.signIn("bert", PASSWORD);
      bert.follow("Machines");
      bert.page().locator("[data-resource=CPU] canvas").waitFor();
      bert.checkBothWidths("load");
    }
  }

  /// The upload tray marks names in the browser, and must agree with the server's file list.
  private void showsHiddenCharacters(Window window) {
    window.open("/files/admin");
    Map.of(
            "invoice\u202Etxt.exe", "invoice⟨U+202E⟩txt.exe",
            " two  spaces .csv", "␣two␣␣spaces␣.csv",
            "می\u200Cخواهم 👩\u200D🔬.txt", "می\u200Cخواهم 👩\u200D🔬.txt")
        .forEach((name, shown) -> {
          window
              .page()
              .locator("input[type=file]:not([webkitdirectory])")
              .first()
              .setInputFiles(new FilePayload(name, "text/plain", new byte[1]));
          window.find(AriaRole.CHECKBOX, "Select " + shown).waitFor();
          String script = "name => import('/assets/page.js').then(it => it.visibleName(name))";
          assertThat(window.page().evaluate(script, name)).isEqualTo(shown);
        });
    window.checkBothWidths("hidden-characters");
  }
}
