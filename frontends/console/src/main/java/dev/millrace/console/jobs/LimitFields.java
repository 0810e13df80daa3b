package dev.millrace.console.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.console.frame.Form;
import dev.millrace.model.TaskLimits;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The form fields for a task's limits. An empty field stands for the default. Pure.
public enum LimitFields {
  MEMORY("memory", "Memory", TaskLimits::memoryBytes, 0, "a size of at least 8 MiB, such as 4 GiB"),
  CORES("cores", "Cores", TaskLimits::milliCores, 1000, "a number from 0.01 to 1024"),
  TIME("time", "Time limit in minutes", TaskLimits::timeMillis, 60_000, "up to 43200 (30 days)"),
  SCRATCH("scratch", "Temporary space", TaskLimits::scratchBytes, 0, "a size, such as 10 GiB"),
  PROCESSES("processes", "Process limit", TaskLimits::processes, 1, "a number from 1 to 65536"),
  OUTPUT("max-output", "Output limit", TaskLimits::outputBytes, 0, "a size, such as 20 GiB");

  private static final int DECIMALS = 5;

  private final String field;
  private final String label;

  @SuppressWarnings("ImmutableEnumChecker") // a reference to an accessor has no state
  private final ToLongFunction<TaskLimits> value;

  private final long scale;
  private final String expected;

  /// @param scale the factor from the typed number to the stored value, such as 60,000 from minutes
  ///   to milliseconds, or 0 for a size in bytes
  LimitFields(
      String field, String label, ToLongFunction<TaskLimits> value, long scale, String expected) {
    this.field = field;
    this.label = label;
    this.value = value;
    this.scale = scale;
    this.expected = expected;
  }

  public String field() {
    return field;
  }

  public String label() {
    return label;
  }

  /// This limit as the user would type it.
  public String text(TaskLimits limits) {
    long amount = value.applyAsLong(limits);
    if (scale > 0) {
      return BigDecimal.valueOf(amount)
          .divide(BigDecimal.valueOf(scale), DECIMALS, RoundingMode.HALF_UP)
          .stripTrailingZeros()
          .toPlainString();
    }
    return amount == 0 ? "0 B" : ByteUnits.formatExactly(amount);
  }

  /// The limits that differ from their defaults.
  static Stream<LimitFields> differingFromDefaults(TaskLimits limits, TaskLimits defaults) {
    return Stream.of(values())
        .filter(it -> it.value.applyAsLong(limits) != it.value.applyAsLong(defaults));
  }

  /// Reads the limits from a submitted form. A field that the user didn't change keeps its value
  /// from `original`, and one that the user cleared gets its value from `defaults`.
  static TaskLimits read(Form form, FieldValues fields, TaskLimits original, TaskLimits defaults) {
    TaskLimits limits = original;
    for (LimitFields limit : values()) {
      TaskLimits before = limits;
      limits = fields.read(form, limit.field, before, it -> limit.parse(it, before, defaults));
    }
    return limits;
  }

  /// Returns a copy of `limits` in which this one limit is replaced by the typed value.
  private TaskLimits parse(String typed, TaskLimits limits, TaskLimits defaults) {
    try {
      long amount = typed.isBlank() ? value.applyAsLong(defaults) : amount(typed.strip());
      int count = Math.clamp(amount, 0, Integer.MAX_VALUE);
      return new TaskLimits(
          this == MEMORY ? amount : limits.memoryBytes(),
          this == PROCESSES ? count : limits.processes(),
          this == CORES ? count : limits.milliCores(),
          this == SCRATCH ? amount : limits.scratchBytes(),
          this == OUTPUT ? amount : limits.outputBytes(),
          this == TIME ? amount : limits.timeMillis());
    } catch (MillraceException e) {
      throw Form.invalid(field, "Enter " + expected);
    }
  }

  /// Converts typed text to the stored value. Returns -1, which no limit accepts, if the text isn't
  /// a number.
  private long amount(String typed) {
    if (scale == 0) {
      return ByteUnits.parse(typed);
    }
    return typed.matches(scale == 1 ? "\\d{1,9}" : "\\d{0,9}\\.?\\d{1,9}")
        ? Math.round(Double.parseDouble(typed) * scale)
        : -1;
  }
}
