package dev.millrace.worker.executable;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.worker.cut.Portion;
import java.util.List;

/// The names of one run of a command.
///
/// @param input the value of `MILLRACE_INPUT`, or empty if the input has no name
/// @param subject how a failure's message begins, such as `mapper over 'a.txt'`
record RunName(String input, String subject) {
  /// @param role `program`, or `mapper` if a reducer follows
  private static RunName of(String role, String input) {
    return new RunName(
        input, role + (input.isEmpty() ? "" : " over '" + Text.printable(input) + "'"));
  }

  /// Names a run over a part of one input, or over several inputs in a row.
  static RunName of(String role, List<Portion> portions) {
    Segment first = portions.getFirst().segment();
    String subject = of(role, first.label()).subject();
    if (portions.getFirst().continues()) {
      subject += " from byte " + first.offset();
    }
    if (portions.size() > 1) {
      subject +=
          " to '%s' (%d inputs)"
              .formatted(Text.printable(portions.getLast().segment().label()), portions.size());
    }
    return new RunName(first.label(), subject);
  }

  /// Names a reducer's run, and attributes the task's log to it.
  static RunName startReducer(String range, TaskContext context) {
    String subject = "reducer over " + range;
    context.workingOn(subject);
    return new RunName("", subject);
  }

  /// Runs the command. [Shell] knows only the input, so its failures get the full subject here.
  void run(Runnable command) {
    try {
      command.run();
    } catch (MillraceException e) {
      throw renamed(e);
    }
  }

  MillraceException renamed(MillraceException failure) {
    String general = of("program", input).subject();
    // house: only the wording of the message depends on its text
    String message = String.valueOf(failure.getMessage());
    return message.startsWith(general + ": ")
        ? new MillraceException(
            failure.code(), subject + message.substring(general.length()), failure)
        : failure;
  }
}
