package dev.millrace.sandbox.cgroup;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.SandboxLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Stands in for cgroups on a machine that has no usable ones. It limits and measures nothing.
///
/// @param detail why there are no usable cgroups
/// @param remedy what the owner of the machine can do about it
public record NoCgroups(String detail, String remedy) implements CgroupFactory {
  @Override
  public Set<Controller> controllers() {
    return Set.of();
  }

  @Override
  public Cgroup create(String name) {
    return new Unlimited();
  }

  @Override
  public void close() {}

  private record Unlimited() implements Cgroup {
    @Override
    public void limit(SandboxLimits limits) {}

    @Override
    public List<Path> procsFiles() {
      return List.of();
    }

    @Override
    public void freeze(boolean frozen) {
      throw noFreezer();
    }

    @Override
    public void killAll() {}

    @Override
    public boolean empty() {
      return true;
    }

    @Override
    public long cpuNanos() {
      return 0;
    }

    @Override
    public long memoryPeakBytes() {
      return 0;
    }

    @Override
    public boolean ranOutOfMemory() {
      return false;
    }

    @Override
    public long throttledPeriods() {
      return 0;
    }

    @Override
    public boolean remove() {
      return true;
    }
  }

  static MillraceException noFreezer() {
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        "pausing a program: this machine has no cgroup freezer: let it run, or cancel it");
  }
}
