package dev.millrace.model.task;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.TaskLimits;
import java.math.BigDecimal;
import java.util.List;

/// An amount of memory and CPU: either one command's demand, or a machine's capacity for all its
/// commands.
///
/// @param milliCores thousandths of a core
public record Resources(long memoryBytes, int milliCores) {
  public static final int ONE_CORE = 1000;

  /// The capacity of a worker that reserves nothing.
  public static final Resources UNLIMITED = new Resources(Long.MAX_VALUE, Integer.MAX_VALUE);

  public static Resources of(TaskLimits limits) {
    return new Resources(limits.memoryBytes(), limits.milliCores());
  }

  /// Whether this capacity is enough for one command on an idle machine.
  public boolean holds(Resources demand) {
    return demand.memoryBytes <= memoryBytes && demand.milliCores <= milliCores;
  }

  /// Whether this capacity is enough to run these commands at the same time. Commands that need at
  /// most one core take turns on the worker's task slots, so cores are counted only if some command
  /// needs more than one.
  public boolean holdsAll(List<Resources> demands) {
    return demands.stream().mapToLong(Resources::memoryBytes).sum() <= memoryBytes
        && (demands.stream().allMatch(demand -> demand.milliCores <= ONE_CORE)
            || demands.stream().mapToLong(Resources::milliCores).sum() <= milliCores);
  }

  /// Returns the part of this capacity that an attempt reserves. A retry has higher limits, but
  /// never reserves more than the capacity.
  public Resources shareFor(TaskLimits limits) {
    return new Resources(
        Math.min(memoryBytes, limits.memoryBytes()), Math.min(milliCores, limits.milliCores()));
  }

  /// Describes the resources, such as `20.0 GiB of memory and 1.5 cores`.
  public String describe() {
    return ByteUnits.format(memoryBytes)
        + " of memory and "
        + BigDecimal.valueOf(milliCores, 3).stripTrailingZeros().toPlainString()
        + (milliCores == ONE_CORE ? " core" : " cores");
  }
}
