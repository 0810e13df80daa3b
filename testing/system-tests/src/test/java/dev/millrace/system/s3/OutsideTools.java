package dev.millrace.system.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.TestTags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs the programs of others, which `testing/fetch` installs.
public final class OutsideTools {
  public static final Path STORIES = Path.of("../s3-clients").toAbsolutePath().normalize();

  private static final int MOST_MINUTES = 15;

  private OutsideTools() {}

  /// The folder with the S3 clients and servers of `environment.yml`.
  public static Path conda() throws IOException, InterruptedException {
    return folder("s3-tools").resolve("conda/bin");
  }

  /// The class path of a tool that Maven has fetched.
  public static String classPath(String name) throws IOException, InterruptedException {
    return Files.readString(folder(name).resolve("path"));
  }

  /// The folder of a tool. Under `./check` it is already installed.
  public static Path folder(String name) throws IOException, InterruptedException {
    TestTags.require("fetch:" + name);
    Process fetch =
        new ProcessBuilder("../fetch", name).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String folder = fetch.inputReader(UTF_8).readAllAsString().strip();
    assertThat(fetch.waitFor()).as("testing/fetch %s", name).isZero();
    return Path.of(folder);
  }

  /// A process that sees no settings, proxies or credentials of the user who runs the tests.
  public static ProcessBuilder isolated(
      Path folder, Map<String, String> variables, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.putAll(
        Map.of(
            "HOME", folder.toString(),
            "TMPDIR", folder.toString(),
            "LC_ALL", "C.UTF-8",
            "AWS_REGION", "us-east-1",
            "AWS_DEFAULT_REGION", "us-east-1",
            "AWS_EC2_METADATA_DISABLED", "true",
            "STORIES", STORIES.toString()));
    environment.putAll(variables);
    return builder;
  }

  /// Runs a process that must succeed, and returns all that it wrote.
  public static String run(ProcessBuilder builder, Path log)
      throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      process.getOutputStream().close();
      boolean ended = process.waitFor(MOST_MINUTES, TimeUnit.MINUTES);
      String written = Files.readString(log);
      assertThat(ended && process.exitValue() == 0)
          .withFailMessage("%s failed:%n%s", builder.command(), written)
          .isTrue();
      return written;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /// Returns a `PATH` whose skopeo refuses to pull images.
  public static String offlinePath() {
    return Path.of("../workflows/offline").toAbsolutePath() + ":" + System.getenv("PATH");
  }
}
