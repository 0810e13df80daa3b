package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import java.util.concurrent.FutureTask;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The page of a run that fails, and of the run that repeats it. The engine is a shell script.
@Tag("full")
@Tag("needs:fuse")
@Tag("needs:procps")
@Tag("needs:sandbox")
final class RunsInBrowserTest extends AbstractConsoleTest {
  /// Publishes a report as a link, waits for the file `$1`, and runs a step that exits with `$2`.
  private static final String ENGINE =
      """
      mkdir -p work results/qc
      echo '<p id=x></p><script>x.append("Mean quality: " + 6 * 7)</script>' > work/report.html
      ln -sf "$PWD/work/report.html" results/qc/report.html
      echo scratch > "work/$2"
      echo Waiting for the samples
      until [ -e "$1" ]; do sleep 0.2; done
      docker run --name align localhost/tools:latest sh -c "echo no reads >&2; exit $2"
      """;

  @Test
  void aRunIsWatchedAndItsResultsOutlastTheCleanup() throws Exception {
    Files.writeString(folder.resolve("engine.sh"), ENGINE);
    Cli.Result prepared =
        cli.shell(
            """
            "$(dirname "$MILLRACE")/testing/workflows/make-image" tools.tar
            $MILLRACE environments add tools tools.tar && $MILLRACE mb lab
            """);
    assertThat(prepared.status()).as(prepared.err()).isZero();
    try (Window window = firstRun()) {
      var failing = new FutureTask<>(() -> workflow("first", 3));
      Thread.ofPlatform().start(failing);
      try {
        window.open("/jobs");
        window.page().locator("a[href*='run=']").click();
        window.see("Waiting for the samples");
        window.press("Refresh");
        window.see("become files when the run ends");
        window.checkBothWidths("run-running");
      } finally {
        Files.createFile(folder.resolve("go"));
      }
      assertThat(failing.get().status()).isEqualTo(3);
      window.see("The engine exited with code 3");
      window.page().locator("#failed-step .log-part").getByText("no reads").waitFor();
      window.see("Free up space");
      window.checkBothWidths("run-failed");

      assertThat(workflow("second", 0).status()).isZero();
      window.open("/jobs");
      window.page().getByText("second").click();
      window.see("Free up space");
      window.checkBothWidths("run-done");
      window.press("Free up space");
      window.press("Include other runs");
      window.see("all runs in this folder");
      window.checkBothWidths("run-cleanup");
      window.press("Delete permanently");
      window.see("no intermediate files");

      try (var zip =
          new ZipFile(window.download(window.find(AriaRole.BUTTON, "Download all")).toFile())) {
        assertThat(zip.stream().map(ZipEntry::getName)).contains("qc/report.html");
      }
      window.page().locator(".run-files .file").click();
      window.page().frameLocator("iframe").getByText("Mean quality: 42").waitFor();
    }
  }

  private Cli.Result workflow(String name, int status) throws Exception {
    return cli.shell(
        "XDG_STATE_HOME=$PWD/state $MILLRACE workflow lab/qc --name %s --work-dir work -- sh $PWD/engine.sh $PWD/go %d"
            .formatted(name, status));
  }
}
