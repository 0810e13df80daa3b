package dev.millrace.program;

import dev.millrace.model.InstructionInfo;
import dev.millrace.plugin.Options;
import java.util.List;

/// A Java program that runs inside the worker process, such as `grep` or `compress`. It is either
/// built into Millrace and found by `ServiceLoader`, or a guarded wrapper around a plug-in's
/// instruction. To run it in a job, Millrace binds it to the job's options, which gives a [Call].
/// Stateless and thread-safe.
public interface Instruction {
  /// Returns the instruction's name, options and help texts, which never change.
  InstructionInfo info();

  /// The version of the instruction's behaviour. Increase it whenever the same arguments and input
  /// produce a different result than before, so that results recorded by an older version are not
  /// reused.
  default long semantics() {
    return 1;
  }

  /// Creates a call from the given options. This is called before the job is created, and again
  /// when a node resumes the job after a restart. Both calls must return the same result.
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT. The message names the option and
  ///   says what to do
  Call call(Options options);

  /// Creates a call from the arguments as the user typed them.
  default Call parse(List<String> arguments) {
    return call(Arguments.read(info(), arguments));
  }
}
