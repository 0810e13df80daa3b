package dev.millrace.worker.executable;

import dev.millrace.base.ErrorInfo;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.worker.cut.InputSlice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Identifies one execution of a job's shell command, both to the command itself and in error
/// messages.
///
/// @param input the value of `MILLRACE_INPUT`, which is the name of the run's first input. Empty
///   for a reducer, or if that input has no name
/// @param subject how a failure's message begins, such as `mapper over 'a.txt'`
/// @param details the error details that identify the run's inputs
record RunName(String input, String subject, Map<String, String> details) {
  /// @param role `program`, or `mapper` if a reducer follows
  static String subject(String role, String input) {
    return role + (input.isEmpty() ? "" : " over '" + Text.printable(input) + "'");
  }

  /// Names a run over a part of one input, or over several inputs in a row.
  static RunName of(String role, List<InputSlice> slices) {
    Segment first = slices.getFirst().segment();
    String subject = subject(role, first.label());
    if (slices.getFirst().continuesEarlierSlice()) {
      subject += " from byte " + first.offset();
    }
    Map<String, String> details = new HashMap<>();
    if (!first.label().isEmpty()) {
      details.put(ErrorInfo.INPUT, first.label());
    }
    if (slices.size() > 1) {
      details.put("lastInput", slices.getLast().segment().label());
      details.put("inputs", Integer.toString(slices.size()));
      subject +=
          " to '%s' (%d inputs)"
              .formatted(Text.printable(slices.getLast().segment().label()), slices.size());
    }
    return new RunName(first.label(), subject, details);
  }

  /// Names a reducer's run, and attributes the task's log to it.
  static RunName startReducer(String range, TaskContext context) {
    String subject = "reducer over " + range;
    context.workingOn(subject);
    return new RunName("", subject, Map.of());
  }

  /// Runs the command, and applies [#withFullSubject] to its failure.
  void run(Runnable command) {
    try {
      command.run();
    } catch (MillraceException e) {
      throw withFullSubject(e);
    }
  }

  /// Rewrites an error from [Shell], which knows only the input's name, to begin with the full
  /// `subject`. For example, `program over 'a.txt': …` becomes `mapper over 'a.txt' from byte 4096:
  /// …`. Other errors are returned unchanged.
  MillraceException withFullSubject(MillraceException failure) {
    String general = subject("program", input);
    // NOLINT: the message is inspected only to reword it, never to decide what happens
    String message = String.valueOf(failure.getMessage());
    return message.startsWith(general + ": ")
        ? failure.reworded(subject + message.substring(general.length())).withDetails(details)
        : failure;
  }
}
