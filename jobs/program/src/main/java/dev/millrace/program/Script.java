package dev.millrace.program;

import dev.millrace.base.Bytes;
import dev.millrace.model.ObjectRef;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// A user's stored script, which a built-in program, such as the analysis of a recording, runs in
/// the worker's sandbox. Thread-safe.
public interface Script {
  /// The maximum number of files that a run may leave behind, and their maximum total size.
  int MAX_FILES = 64;

  int MAX_BYTES = 16 << 20;

  /// The outcome of a run. All of its contents are untrusted.
  sealed interface Result {
    /// The files that the script left in its working folder, by path.
    record Files(SortedMap<String, Bytes> byPath) implements Result {}

    /// The reason that the script failed, as printable text that suggests no remedy.
    record Failure(String why) implements Result {}
  }

  /// The exact version of the script.
  ObjectRef file();

  /// The exact version of the stored software environment in which the script runs, if it has one.
  Optional<ObjectRef> environment();

  /// Returns the names of the resources whose limits this machine can't enforce for the script.
  List<String> notLimited();

  /// Runs the script once, in an empty folder. Anything it prints goes to the task's log.
  ///
  /// @param interpreter the name of the program that is given the script's path
  /// @param input the script's standard input
  /// @throws dev.millrace.base.MillraceException for failures not caused by the script or its
  ///   environment; LIMIT_HIT if another attempt will get higher limits
  Result run(String interpreter, InputStream input, TaskContext context);
}
