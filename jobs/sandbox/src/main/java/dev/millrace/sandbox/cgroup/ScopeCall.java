package dev.millrace.sandbox.cgroup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Builds the command that asks systemd for a transient scope: a cgroup that the caller may
/// subdivide. The command uses `busctl`, which comes with systemd, to call `StartTransientUnit`
/// (see org.freedesktop.systemd1(5)). This class does no I/O.
///
/// The scope gets the limits of the node's own cgroup, which then apply to all programs together.
final class ScopeCall {
  private static final String SERVICE = "org.freedesktop.systemd1";
  private static final String OBJECT = "/org/freedesktop/systemd1";
  private static final String SLICE = ".slice";
  private static final long SECOND_MICROS = 1_000_000;

  private final List<List<String>> properties = new ArrayList<>();

  private ScopeCall() {}

  /// Returns the `busctl` command line.
  ///
  /// @param unit the name of the scope
  /// @param process the id of the first process in the scope
  /// @param group this process's cgroup, as a path in the kernel's hierarchy
  /// @param readCgroupFile returns the contents of a named file of that cgroup, such as
  ///   `memory.max`
  static List<String> commandLine(
      Path busctl,
      ScopePlan plan,
      String unit,
      long process,
      Path group,
      UnaryOperator<String> readCgroupFile) {
    ScopeCall call = new ScopeCall();
    call.property("Description", "s", "Programs run by Millrace");
    call.property("PIDs", "au", "1", Long.toString(process));
    call.property("Delegate", "b", "true");
    call.property("CollectMode", "s", "inactive-or-failed");
    // A scope that holds only programs goes into the node's own slice. With `USER_MOVED`, the node
    // leaves its login session for the new scope, and systemd chooses the slice.
    if (plan != ScopePlan.USER_MOVED) {
      slice(group).ifPresent(slice -> call.property("Slice", "s", slice));
    }
    call.limit("MemoryMax", readCgroupFile.apply("memory.max"));
    call.limit("MemoryHigh", readCgroupFile.apply("memory.high"));
    call.limit("MemorySwapMax", readCgroupFile.apply("memory.swap.max"));
    // Unlike the others, this property defaults to a limit. The largest number means none.
    call.limit(
        "TasksMax", readCgroupFile.apply("pids.max").replace("max", Long.toUnsignedString(-1)));
    call.addCpuQuota(readCgroupFile.apply("cpu.max"));
    List<String> words = new ArrayList<>();
    words.addAll(
        List.of(busctl.toString(), plan.usesUserManager() ? "--user" : "--system", "--quiet"));
    words.addAll(List.of("call", SERVICE, OBJECT, SERVICE + ".Manager", "StartTransientUnit"));
    // The D-Bus signature lists the arguments: the unit's name, the job mode, an array of
    // properties, and an array of auxiliary units. `busctl` takes each array's length first.
    words.addAll(List.of("ssa(sv)a(sa(sv))", unit, "fail"));
    words.add(Integer.toString(call.properties.size()));
    call.properties.forEach(words::addAll);
    words.add("0"); // no auxiliary units
    return words;
  }

  /// Returns the innermost systemd slice in a cgroup's path, such as `system.slice` for
  /// `/system.slice/millrace.service`.
  private static Optional<String> slice(Path group) {
    Optional<String> last = Optional.empty();
    for (Path unit : group) {
      if (unit.toString().endsWith(SLICE)) {
        last = Optional.of(unit.toString());
      }
    }
    return last;
  }

  /// @param type the D-Bus type: `s` for a string, `b` for a boolean, `t` for a 64-bit number, or
  ///   `au` for an array of numbers, whose first value is its length
  private void property(String name, String type, String... values) {
    List<String> words = new ArrayList<>(List.of(name, type));
    words.addAll(List.of(values));
    properties.add(words);
  }

  /// Adds a limit whose value was read from a cgroup file. Nothing is added if the value is `max`
  /// or missing.
  private void limit(String name, String value) {
    if (value.matches("[0-9]+")) {
      property(name, "t", value);
    }
  }

  /// Adds the CPU quota.
  ///
  /// @param value the content of `cpu.max`: the quota and the period, in microseconds
  private void addCpuQuota(String value) {
    if (value.matches("[0-9]+ [1-9][0-9]*")) {
      int space = value.indexOf(' ');
      long quota = Long.parseLong(value.substring(0, space));
      long micros = quota * SECOND_MICROS / Long.parseLong(value.substring(space + 1));
      property("CPUQuotaPerSecUSec", "t", Long.toString(micros));
    }
  }
}
