package dev.millrace.program;

import dev.millrace.model.TaskLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Describes a process that an instruction runs in the worker's sandbox. The process may be started
/// long before its task, so it must not access its inputs until the `Exchange` tells it to.
///
/// @param files local files and folders, keyed by their paths under `/program/`
/// @param inputs stored files, keyed by their paths under the folder given in the environment
///   variable [#INPUTS]
public record Subprocess(
    List<String> command,
    Map<String, Path> files,
    Map<String, StoredFile> inputs,
    TaskLimits limits) {
  public static final String INPUTS = "MILLRACE_INPUTS";

  /// Communicates with a process over its standard input and output. It runs on its own thread, and
  /// may write to the task's output.
  @FunctionalInterface
  public interface Exchange {
    void run(OutputStream stdin, InputStream stdout) throws IOException;
  }

  /// Runs the processes of one job. Thread-safe.
  public interface Runner {
    /// Returns the resource limits of the task's current attempt.
    TaskLimits limits(TaskContext context);

    /// Returns the names of the resources whose limits this machine can't enforce for a process.
    List<String> notLimited();

    /// Runs the process, and returns when the exchange is complete and the process has exited with
    /// status 0.
    ///
    /// @throws dev.millrace.base.MillraceException PROGRAM_FAILED, LIMIT_HIT, CANCELLED, or any
    ///   error from the exchange or from reading an input
    void run(Subprocess process, Exchange exchange, TaskContext context);
  }
}
