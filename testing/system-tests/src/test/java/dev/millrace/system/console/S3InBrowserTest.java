package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Presigned links of S3, opened in a browser.
@Tag("full")
@Tag("needs:boto3")
final class S3InBrowserTest extends AbstractConsoleTest {
  private static final String LINKS =
      """
      export $($MILLRACE users add anna >&2 && $MILLRACE users key anna)
      /usr/bin/python3 - << 'END'
      import boto3, os
      s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="us-east-1")
      for name, kind in [("sound", "audio/wav"), ("video", "video/webm"), ("page", "text/html")]:
          s3.upload_file(name, "anna", name, {"ContentType": kind})
          print(s3.generate_presigned_url("get_object", {"Bucket": "anna", "Key": name}))
      END
      """;

  @Test
  void aSoundAndAVideoPlayAndAPageRunsNoScript() throws Exception {
    try (Window window = stranger()) {
      Page page = window.page().context().newPage();
      SampleFiles.sound(folder.resolve("sound"));
      SampleFiles.video(page, folder.resolve("video"));
      Files.writeString(
          folder.resolve("page"), "<title>still</title><script>document.title = 'ran'</script>");
      Cli.Result made = cli.shell(LINKS);
      List<String> links = made.out().lines().toList();
      assertThat(links).as(made.err()).hasSize(3);

      for (String link : links.subList(0, 2)) {
        page.navigate(link);
        Await.until(
            "the player",
            () -> page.evaluate("document.querySelector('video')?.readyState > 1"),
            Boolean.TRUE::equals);
      }
      page.navigate(links.getLast());
      assertThat(page.title()).isEqualTo("still");
    }
  }
}
