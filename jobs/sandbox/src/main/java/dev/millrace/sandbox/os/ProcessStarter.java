package dev.millrace.sandbox.os;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// Starts processes from one dedicated thread, which lives at least as long as they do.
///
/// When a process asks for a parent-death signal (`bwrap --die-with-parent`), Linux sends it as
/// soon as the *thread* that started the process ends, not only when the whole parent process does.
/// A pool thread, or the carrier of a virtual thread, can end at any time.
public final class ProcessStarter implements AutoCloseable {
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("sandbox-starter").factory());

  /// Starts `command` in `folder`. Its environment has only the variables in `environment`.
  ///
  /// @throws MillraceException IO_ERROR when no process can be started; UNAVAILABLE after [#close]
  public Process start(List<String> command, Map<String, String> environment, Path folder) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    try {
      return thread.submit(builder::start).get();
    } catch (ExecutionException e) {
      throw failure(command, e.getCause() instanceof IOException cause ? cause : e);
    } catch (InterruptedException e) {
      throw Waits.interrupted("start of a program: interrupted: start it again", e);
    } catch (RejectedExecutionException e) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "sandbox: it is closed: start the node again", e);
    }
  }

  private static MillraceException failure(List<String> command, Exception cause) {
    return new MillraceException(
        ErrorCode.IO_ERROR,
        "process " + command.getFirst() + ": " + cause.getMessage() + ": see the machine's load",
        cause);
  }

  /// Ends the thread. This also ends every process in a sandbox.
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
