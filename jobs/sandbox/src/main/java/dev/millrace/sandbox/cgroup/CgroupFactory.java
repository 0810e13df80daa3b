package dev.millrace.sandbox.cgroup;

import dev.millrace.sandbox.SandboxLimits;
import java.io.IOException;
import java.util.Set;

/// Creates a cgroup for each execution of a program, in a dedicated folder of the kernel's
/// hierarchy.
public interface CgroupFactory extends AutoCloseable {
  /// The number of processes in each cgroup that belong to the sandbox rather than the program:
  /// bubblewrap outside, and bubblewrap as the first process inside. They are added to the process
  /// limit.
  int SANDBOX_PROCESSES = 2;

  /// The period over which the CPU quota is measured.
  long PERIOD_MICROS = 100_000;

  /// The smallest quota that the kernel accepts.
  long MIN_QUOTA_MICROS = 1000;

  /// The CPU time allowed in each period.
  static long quotaMicros(SandboxLimits limits) {
    return Math.max(MIN_QUOTA_MICROS, Math.round(limits.cores() * PERIOD_MICROS));
  }

  /// The resources that can be limited or counted here.
  Set<Controller> controllers();

  /// A short description of the cgroups in use, or of why there are none.
  String detail();

  /// What the owner of the machine can do to get the missing controllers.
  String remedy();

  /// Creates a group without limits. `name` must not be in use.
  Cgroup create(String name) throws IOException;

  /// Removes the folder that holds this factory's cgroups. All programs must have ended.
  @Override
  void close();
}
