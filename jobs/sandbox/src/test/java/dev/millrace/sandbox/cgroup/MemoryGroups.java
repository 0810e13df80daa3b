package dev.millrace.sandbox.cgroup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Check;
import dev.millrace.sandbox.SandboxLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Control groups whose accounts are in memory. The test does the kernel's part: it adds processes
/// to a group, and says what they use. This needs no rights. Thread-safe.
public final class MemoryGroups implements CgroupFactory {
  private final Map<String, Group> groups = new ConcurrentHashMap<>();

  @Override
  public Set<Controller> controllers() {
    return Set.of(Controller.MEMORY, Controller.CPUACCT, Controller.FREEZER);
  }

  @Override
  public String detail() {
    return "control groups in memory";
  }

  @Override
  public String remedy() {
    return "";
  }

  @Override
  public Group create(String name) {
    Group group = new Group(name);
    Check.that(groups.putIfAbsent(name, group) == null, "group %s twice", name);
    return group;
  }

  /// The groups that are not removed.
  public Set<String> names() {
    return Set.copyOf(groups.keySet());
  }

  @Override
  public void close() {
    for (Group group : groups.values()) {
      group.killAll();
      group.freeze(false);
    }
    groups.clear();
  }

  /// A freeze stops its accounts, but not its processes. As with the kernel's version 1, a process
  /// that is killed while it is frozen dies only when it is thawed.
  public final class Group implements Cgroup {
    private final String name;

    @GuardedBy("this")
    private final List<ProcessHandle> members = new ArrayList<>();

    @GuardedBy("this")
    private final List<ProcessHandle> killed = new ArrayList<>();

    @GuardedBy("this")
    private boolean frozen;

    @GuardedBy("this")
    private long limitBytes = Long.MAX_VALUE;

    @GuardedBy("this")
    private long cpuNanos;

    @GuardedBy("this")
    private long peakBytes;

    @GuardedBy("this")
    private boolean ranOutOfMemory;

    private Group(String name) {
      this.name = name;
    }

    /// Makes a process a member. Its children don't become members.
    public synchronized void add(Process process) {
      members.add(process.toHandle());
    }

    /// Its processes compute for this long, unless they are frozen.
    public synchronized void compute(long nanos) {
      if (!frozen) {
        cpuNanos += nanos;
      }
    }

    /// Its processes ask for this much memory in all. Beyond the limit, the youngest is killed.
    public synchronized void allocate(long bytes) {
      peakBytes = Math.max(peakBytes, Math.min(bytes, limitBytes));
      if (bytes > limitBytes) {
        ranOutOfMemory = true;
        members.getLast().destroyForcibly();
      }
    }

    @Override
    public synchronized void limit(SandboxLimits limits) {
      limitBytes = limits.memoryBytes();
    }

    @Override
    public List<Path> procsFiles() {
      return List.of();
    }

    @Override
    public synchronized void freeze(boolean wanted) {
      frozen = wanted;
      deliverKills();
    }

    @Override
    public synchronized void killAll() {
      killed.addAll(members);
      deliverKills();
    }

    @GuardedBy("this")
    private void deliverKills() {
      if (!frozen) {
        killed.forEach(ProcessHandle::destroyForcibly);
        killed.clear();
      }
    }

    @Override
    public synchronized boolean empty() {
      return members.stream().noneMatch(ProcessHandle::isAlive);
    }

    @Override
    public synchronized long cpuNanos() {
      return cpuNanos;
    }

    @Override
    public synchronized long memoryPeakBytes() {
      return peakBytes;
    }

    @Override
    public synchronized boolean ranOutOfMemory() {
      return ranOutOfMemory;
    }

    @Override
    public long throttledPeriods() {
      return 0;
    }

    @Override
    public synchronized boolean remove() {
      if (!empty()) {
        return false;
      }
      groups.remove(name, this);
      cpuNanos = 0;
      peakBytes = 0;
      ranOutOfMemory = false;
      return true;
    }
  }
}
