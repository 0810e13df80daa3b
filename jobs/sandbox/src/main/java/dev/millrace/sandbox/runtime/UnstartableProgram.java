package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.SandboxEnd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// A program that this machine cannot execute. It was never started, and counts as ended with
/// status 126, as in a shell.
final class UnstartableProgram implements RunningProgram {
  private static final int NOT_EXECUTABLE = 126;

  private final InputStream stderr;

  /// @param reason the error message, which appears on the program's standard error
  UnstartableProgram(String reason) {
    this.stderr =
        new ByteArrayInputStream(("millrace: " + reason + "\n").getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public OutputStream stdin() {
    return new OutputStream() {
      @Override
      public void write(int b) throws IOException {
        throw new IOException("Broken pipe");
      }
    };
  }

  @Override
  public InputStream stdout() {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream stderr() {
    return stderr;
  }

  @Override
  public SandboxEnd await() {
    return new SandboxEnd.Exited(NOT_EXECUTABLE);
  }

  @Override
  public void kill() {}

  @Override
  public void pause() {}

  @Override
  public void resume() {}

  @Override
  public long cpuNanos() {
    return 0;
  }

  @Override
  public long memoryPeakBytes() {
    return 0;
  }

  @Override
  public void close() {}
}
