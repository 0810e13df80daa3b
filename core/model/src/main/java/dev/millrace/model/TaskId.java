package dev.millrace.model;

import dev.millrace.base.Check;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies a task within its job. Ordered by stage, then by task.
///
/// @param stage the stage of the job. Stage 0 processes the job's input
/// @param task the task's position in the order of the stage's output, from 0
public record TaskId(int stage, int task) implements Comparable<TaskId> {
  /// The maximum number of stages in a job.
  public static final int STAGES = 1 << 7;

  /// The maximum number of tasks in a stage.
  public static final int TASKS = 1 << 24;

  private static final Pattern TEXT = Pattern.compile("(?:([0-9]{1,3})\\.)?([0-9]{1,8})");

  private static final Comparator<TaskId> ORDER =
      Comparator.comparingInt(TaskId::stage).thenComparingInt(TaskId::task);

  public TaskId {
    Check.that(
        stage >= 0 && stage < STAGES && task >= 0 && task < TASKS, "task %d.%d", stage, task);
  }

  /// Reads what [#toString] writes.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static TaskId parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    if (matcher.matches()) {
      int stage = matcher.group(1) == null ? 0 : Integer.parseInt(matcher.group(1));
      int task = Integer.parseInt(matcher.group(2));
      if (stage < STAGES && task < TASKS) {
        return new TaskId(stage, task);
      }
    }
    throw MillraceException.invalid(
        "task '" + Text.printable(text) + "': invalid task number: use 7 or 1.0");
  }

  @Override
  public int compareTo(TaskId other) {
    return ORDER.compare(this, other);
  }

  /// Returns `7` for task 7 of stage 0, and `1.7` for task 7 of stage 1.
  @Override
  public String toString() {
    return stage == 0 ? Integer.toString(task) : stage + "." + task;
  }
}
