package dev.millrace.sandbox.cgroup;

import dev.millrace.sandbox.SandboxLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Limits and measures the resources of sandboxed programs with Linux cgroups version 1. In that
/// version, the controllers (`memory`, `pids`, `cpu`, `cpuacct` and `freezer`) have separate
/// hierarchies, so one program's cgroup consists of a folder in each. A machine may lack some of
/// the controllers. See `Documentation/admin-guide/cgroup-v1` in the Linux source.
final class CgroupsV1 implements CgroupFactory {
  /// The folder that an administrator creates at the root of a hierarchy for an unprivileged user.
  private static final String DELEGATED_FOLDER = "millrace";

  /// For each usable controller, the parent folder of the programs' cgroups. Controllers that are
  /// mounted together share a folder.
  private final Map<Controller, Path> bases;

  private CgroupsV1(Map<Controller, Path> bases) {
    this.bases = bases;
  }

  /// Creates the folder `name` in each hierarchy, as the parent of the programs' cgroups. If
  /// permitted, it goes inside this process's cgroup, whose limits then apply to all programs
  /// together. Otherwise it goes in the `millrace` folder at the root. If neither works, that
  /// controller isn't used.
  static CgroupsV1 open(Map<Controller, CgroupMounts.Place> places, String name) {
    Map<Controller, Path> bases = new EnumMap<>(Controller.class);
    places.forEach((controller, place) ->
        candidates(place, name)
            .filter(CgroupsV1::tryCreate)
            .findFirst()
            .ifPresent(base -> bases.put(controller, base)));
    return new CgroupsV1(bases);
  }

  /// Returns the possible paths for the folder `name`, in order of preference.
  static Stream<Path> candidates(CgroupMounts.Place place, String name) {
    return Stream.of(place.processCgroup(), place.mount().resolve(DELEGATED_FOLDER))
        .map(parent -> parent.resolve(name));
  }

  private static boolean tryCreate(Path folder) {
    try {
      if (!Files.isDirectory(folder)) {
        Files.createDirectory(folder);
      }
      return true;
    } catch (IOException e) {
      return false; // this process may not write to it
    }
  }

  /// Returns the parent folders that `open` set up, without duplicates.
  Set<Path> folders() {
    return new LinkedHashSet<>(bases.values());
  }

  @Override
  public Set<Controller> controllers() {
    return bases.keySet();
  }

  @Override
  public String detail() {
    return "control groups version 1";
  }

  @Override
  public String remedy() {
    return """
    let this user have a control group of its own, as root at each start of the machine:
    for c in memory pids cpu cpuacct freezer; do mkdir -p /sys/fs/cgroup/$c/millrace && \
    chown -R USER /sys/fs/cgroup/$c/millrace; done\
    """;
  }

  @Override
  public Cgroup create(String name) throws IOException {
    Set<Path> folders = new LinkedHashSet<>();
    for (Path base : folders()) {
      folders.add(base.resolve(name));
    }
    Group group = new Group(name, new ArrayList<>(folders));
    try {
      for (Path folder : folders) {
        Files.createDirectory(folder);
      }
      return group;
    } catch (IOException e) {
      group.remove();
      throw e;
    }
  }

  @Override
  public void close() {
    CgroupFiles.removeLeftovers(List.copyOf(folders()));
  }

  /// One program's cgroup, with a folder in each hierarchy.
  private final class Group implements Cgroup {
    private final KernelFiles counters = new KernelFiles();
    private final MemoryPeak memoryPeak = new MemoryPeak(counters);
    private static final long NO_OWN_QUOTA = -1;
    private static final String MEMORY_LIMIT = "memory.limit_in_bytes";

    private final String name;
    private final List<Path> folders;

    Group(String name, List<Path> folders) {
      this.name = name;
      this.folders = folders;
    }

    @Override
    public void limit(SandboxLimits limits) throws IOException {
      if (has(Controller.MEMORY)) {
        CgroupFiles.write(file(Controller.MEMORY, MEMORY_LIMIT), limits.memoryBytes());
        // `memsw` limits memory plus swap, so setting it to the same value keeps the program from
        // exceeding its limit by swapping.
        CgroupFiles.writeIfExists(
            file(Controller.MEMORY, "memory.memsw.limit_in_bytes"), limits.memoryBytes());
        CgroupFiles.writeIfExists(file(Controller.MEMORY, "memory.swappiness"), 0);
      }
      if (has(Controller.PIDS)) {
        // The sandbox's own helper processes are in the cgroup too, so add them to the limit.
        CgroupFiles.write(
            file(Controller.PIDS, "pids.max"), limits.processes() + SANDBOX_PROCESSES);
      }
      if (has(Controller.CPU)) {
        CgroupFiles.write(file(Controller.CPU, "cpu.cfs_period_us"), PERIOD_MICROS);
        Path quota = file(Controller.CPU, "cpu.cfs_quota_us");
        try {
          CgroupFiles.write(quota, CgroupFactory.quotaMicros(limits));
        } catch (IOException _) {
          // The kernel rejects a quota above an ancestor's. The ancestor's quota then applies.
          CgroupFiles.write(quota, NO_OWN_QUOTA);
        }
      }
    }

    private boolean has(Controller controller) {
      return bases.containsKey(controller);
    }

    private Path folder(Controller controller) {
      return base(controller).resolve(name);
    }

    private Path base(Controller controller) {
      return Objects.requireNonNull(bases.get(controller), controller.kernelName());
    }

    private Path file(Controller controller, String file) {
      return folder(controller).resolve(file);
    }

    @Override
    public List<Path> procsFiles() {
      return folders.stream().map(folder -> folder.resolve(CgroupFiles.PROCESSES)).toList();
    }

    @Override
    public void freeze(boolean frozen) {
      if (!has(Controller.FREEZER)) {
        throw NoCgroups.noFreezer();
      }
      Path state = file(Controller.FREEZER, CgroupFiles.FREEZER_STATE);
      try {
        CgroupFiles.write(state, frozen ? "FROZEN" : "THAWED");
        CgroupFiles.awaitCondition(() -> !CgroupFiles.read(state).equals("FREEZING"));
      } catch (IOException e) {
        // the program has ended, and its cgroup is gone
      }
    }

    @Override
    public void killAll() {
      folders.forEach(CgroupFiles::killAll);
    }

    @Override
    public boolean empty() {
      return folders.stream().allMatch(folder -> CgroupFiles.processes(folder).isEmpty());
    }

    @Override
    public long cpuNanos() {
      return has(Controller.CPUACCT)
          ? counters.number(file(Controller.CPUACCT, "cpuacct.usage"))
          : 0;
    }

    @Override
    public long memoryBytes() {
      return has(Controller.MEMORY)
          ? CgroupFiles.withoutPageCache(counters, file(Controller.MEMORY, "memory.usage_in_bytes"))
          : 0;
    }

    @Override
    public long memoryPeakBytes() {
      return has(Controller.MEMORY)
          ? memoryPeak.sample(file(Controller.MEMORY, "memory.max_usage_in_bytes"), "rss")
          : 0;
    }

    @Override
    public boolean ranOutOfMemory() {
      return has(Controller.MEMORY)
          && counters.number(file(Controller.MEMORY, "memory.oom_control"), "oom_kill") > 0;
    }

    @Override
    public boolean reachedProcessLimit() {
      return has(Controller.PIDS)
          && counters.number(file(Controller.PIDS, "pids.events"), "max") > 0;
    }

    @Override
    public long throttledPeriods() {
      return has(Controller.CPU)
          ? counters.number(file(Controller.CPU, "cpu.stat"), "nr_throttled")
          : 0;
    }

    @Override
    public boolean remove() {
      counters.close();
      boolean removed = true;
      for (Path folder : folders) {
        removed &= CgroupFiles.remove(folder);
      }
      return removed;
    }
  }
}
