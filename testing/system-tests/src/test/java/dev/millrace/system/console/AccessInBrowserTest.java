package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.io.IOException;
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
    }
  }
}
