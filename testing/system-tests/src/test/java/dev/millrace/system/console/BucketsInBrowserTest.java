package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// On `millrace local 3`, the console says what a bucket of S3 and an erasure code put at risk.
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("needs:chromium")
@Tag("needs:curl")
@Tag("needs:rclone")
@Tag("cluster")
final class BucketsInBrowserTest {
  @TempDir Path work;

  @Test
  void aBucketFromS3HasNoUndoAndGetsAnErasureCode() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server local = new Server("console", cli, List.of("local", "3"))) {
      local.awaitOutput("\nready");
      String link =
          Pattern.compile("http\\S+/first-run\\S+")
              .matcher(local.output())
              .results()
              .findFirst()
              .orElseThrow()
              .group();
      try (Chromium chromium = new Chromium();
          Window window = chromium.open(link)) {
        window.firstRun(URI.create(link), "admin", Story.PASSWORD);
        String put = makeAKey(window);
        Cli.Result made = cli.shell(put + "/photos && " + put + "/photos/cat.txt -d first");
        assertThat(made.status()).as(made.out() + made.err()).isZero();
        replaceAndDelete(window, Files.writeString(work.resolve("cat.txt"), "second"));
        chooseAnErasureCode(window);
      }
    }
  }

  /// Returns the beginning of a command that sends a signed PUT.
  private static String makeAKey(Window window) {
    window.page().getByText("My account").click();
    window.press("New access key");
    window.fill("Name", "backup");
    window.press("Create key");
    window.page().getByText("Client configuration").click();
    window.see("rclone");
    window.check("access-key");
    return "curl -sS --fail-with-body -X PUT -H x-amz-content-sha256:UNSIGNED-PAYLOAD --aws-sigv4 aws:amz:us-east-1:s3 -u %s:%s %s"
        .formatted(
            window.page().inputValue("#access-key"),
            window.page().inputValue("#secret-key"),
            window.page().inputValue("#endpoint"));
  }

  private static void replaceAndDelete(Window window, Path file) {
    window.open("/files/photos");
    window.page().setInputFiles("#choose-files", file);
    window.see("the bucket doesn’t keep versions");
    window.check("replace-for-good");
    window.press("Replace permanently");
    window.see("Uploaded 1 file");
    window.open("/files/photos");
    window.select("cat.txt");
    window.press("Delete");
    window.see("Delete cat.txt permanently?");
    window.check("delete-for-good");
    window.press("Delete permanently");
    window.see("This folder is empty");
  }

  private static void chooseAnErasureCode(Window window) {
    window.follow("Settings");
    window.find(AriaRole.CELL, "Not kept").waitFor();
    window.press("Copies of photos");
    window.find(AriaRole.COMBOBOX, "Store each file as").selectOption("erasure(2,1)");
    window.see("it accepts writes only while all 3 machines are running");
    window.check("erasure");
    window.press("Save");
    window.see(
        "3 shards: it takes 1.5 times the size of a file, and survives the loss of 1 machine");
    window.check("erasure-settings");
  }
}
