package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Debian's programs give in a sandbox what they give outside.
@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:R")
@Tag("needs:gnuplot")
@Tag("needs:imagemagick")
@Tag("needs:debian-java")
@Tag("needs:perl")
@Tag("needs:python3")
final class InstalledProgramsTest {
  @TempDir static Path shared;

  private static BubblewrapSandbox sandbox;

  @BeforeAll
  static void open() {
    sandbox = Sandboxes.of(shared.resolve("sandbox"), Clock.system());
  }

  @AfterAll
  static void close() {
    sandbox.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Rscript -e 'cat(mean(read.csv(text=\"x\\n1\\n2\")$x), normalizePath(.libPaths()))'",
        "python3 -c 'import mimetypes, socket; print(mimetypes.guess_type(\"a.odt\"), socket.gethostbyname(\"localhost\"))'",
        "perl -MPOSIX -e 'print floor(2.5), scalar getprotobyname(\"tcp\")'",
        "keytool -genseckey -keyalg AES -keysize 128 -keystore store -storepass secret -alias a",
        "gnuplot -e 'set terminal pngcairo; set title \"dose\"; plot sin(x)' > plot && cksum plot",
        "convert -size 90x30 xc:white -font DejaVu-Sans -annotate +5+20 dose pgm:picture && cksum picture && convert -list policy"
      })
  void theResultIsTheLocalOne(String script, @TempDir Path work) throws Exception {
    String merged = "exec 2>&1; " + script;
    var builder = new ProcessBuilder("sh", "-c", merged).directory(work.toFile());
    builder.environment().clear();
    builder.environment().putAll(SandboxRequest.standardEnvironment());
    builder.environment().put("HOME", work.toString());
    Process local = builder.start();
    String expected = Runs.text(local.getInputStream());
    assertThat(local.waitFor()).as(expected).isZero();

    Runs.Outcome outcome = Runs.run(sandbox, Runs.script(merged, Sandboxes.LIMITS));
    assertThat(outcome.out()).isNotEmpty().isEqualTo(expected);
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
  }
}
