package dev.millrace.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Runs programs in a sandbox to their end.
public final class Runs {
  /// Small limits, so a test that goes wrong does little harm.
  public static final SandboxLimits LIMITS =
      new SandboxLimits(128L << 20, 32, 2, 16L << 20, 60_000);

  private Runs() {}

  /// What a program printed and how it ended.
  public record Outcome(
      SandboxEnd end, String out, String err, long cpuNanos, long memoryPeakBytes) {}

  public static SandboxRequest request(List<String> command, SandboxLimits limits) {
    return new SandboxRequest(
        command, Map.of(), List.of(), limits, false, List.of(), Optional.empty());
  }

  /// A run of a job that may share a sandbox, and has no wrapper.
  public static CommandRun of(String job) {
    return new CommandRun(Optional.of(job), Optional.empty());
  }

  /// A shell's script.
  public static SandboxRequest script(String script) {
    return script(script, LIMITS);
  }

  public static SandboxRequest script(String script, SandboxLimits limits) {
    return request(List.of("sh", "-c", script), limits);
  }

  public static Outcome run(Sandbox sandbox, SandboxRequest request) {
    return run(sandbox, request, "");
  }

  public static Outcome run(Sandbox sandbox, SandboxRequest request, String input) {
    return finish(sandbox.start(request), input);
  }

  public static Outcome finish(RunningProgram running, String input) {
    try (running) {
      CompletableFuture<String> err =
          CompletableFuture.supplyAsync(() -> text(running.stderr()), Thread.ofPlatform()::start);
      CompletableFuture<String> out =
          CompletableFuture.supplyAsync(() -> text(running.stdout()), Thread.ofPlatform()::start);
      try (OutputStream stdin = running.stdin()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // the program did not read all of its input
      }
      SandboxEnd end = running.await();
      return new Outcome(
          end, out.join(), err.join(), running.cpuNanos(), running.memoryPeakBytes());
    }
  }

  public static Outcome run(Sandbox sandbox, String script) {
    return run(sandbox, script(script));
  }

  /// Writes a file for a program.
  ///
  /// @param mode such as `rwxr-xr-x`
  public static Path file(Path file, String mode, String content) throws IOException {
    Files.writeString(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    return file;
  }

  public static String text(InputStream in) {
    try {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
