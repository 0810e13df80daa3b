package dev.millrace.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Runs a command as `cat INPUT | bash -c COMMAND` does, in the sandbox's locale.
public final class Bash {
  /// What a command has printed, and its exit status.
  @SuppressWarnings("ArrayRecordComponent") // tests compare the bytes themselves
  public record Result(byte[] output, int status) {}

  private Bash() {}

  public static Result run(String command, byte[] input) throws IOException {
    Path file = Files.write(Files.createTempFile("bash-input", ""), input);
    try {
      var builder =
          new ProcessBuilder(
                  "bash", "-c", "cat \"$1\" | bash -c \"$2\"", "bash", file.toString(), command)
              .redirectError(ProcessBuilder.Redirect.DISCARD);
      builder.environment().clear();
      builder
          .environment()
          .putAll(Map.of("PATH", "/usr/local/bin:/usr/bin:/bin", "LC_CTYPE", "C.UTF-8"));
      Process process = builder.start();
      byte[] output = process.getInputStream().readAllBytes();
      return new Result(output, process.onExit().join().exitValue());
    } finally {
      Files.delete(file);
    }
  }
}
