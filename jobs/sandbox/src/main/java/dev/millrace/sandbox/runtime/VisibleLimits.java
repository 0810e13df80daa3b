package dev.millrace.sandbox.runtime;

import dev.millrace.base.ByteUnits;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.cgroup.CgroupFactory;
import dev.millrace.sandbox.cgroup.CgroupFiles;
import dev.millrace.sandbox.cgroup.CgroupMounts;
import dev.millrace.sandbox.cgroup.Controller;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.os.Folders;
import dev.millrace.sandbox.os.MachineFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows a program in a bubblewrap sandbox its own memory and cores, in the places where runtimes
/// look when they size a heap or a thread pool. Thread-safe.
///
/// - Java, Go, .NET, joblib and R's parallelly read `/sys/fs/cgroup`.
/// - The C library, and therefore Python, reads `/sys/devices/system/cpu/online`.
/// - R's `detectCores` reads `/proc/cpuinfo`, and `free` and psutil read `/proc/meminfo`.
///
/// Setting `JAVA_TOOL_OPTIONS` instead would make Java print a line that pipelines store. Pinning a
/// run to some cores would leave it waiting while others are idle.
final class VisibleLimits {
  private static final String CGROUPS = "/sys/fs/cgroup";
  private static final String CONTROLLER_LIST = "/proc/cgroups";
  private static final String CPUS = "/sys/devices/system/cpu";
  private static final String CPU_INFO = "/proc/cpuinfo";
  private static final String MEMORY_INFO = "/proc/meminfo";

  /// Java ignores version 1 of cgroups unless all of these are mounted.
  private static final List<String> V1_CONTROLLERS = List.of("memory", "cpu", "cpuacct", "cpuset");

  /// Java before 25 ignores version 2 unless `/proc/cgroups` lists these. Since Linux 6.12, it
  /// omits `cpuset` and `memory` if the kernel was built without their version 1.
  private static final String V2_CONTROLLER_LIST =
      Stream.of("cpuset", "cpu", "cpuacct", "blkio", "memory", "pids")
          .map(name -> "\n" + name + "\t0\t1\t1")
          .collect(Collectors.joining("", "#subsys_name\thierarchy\tnum_cgroups\tenabled", ""));

  private static final Set<String> MEMORY_SIZES = Set.of("MemTotal", "MemFree", "MemAvailable");

  /// The paragraphs of the machine's `/proc/cpuinfo`, one for each core.
  private static final List<String> PROCESSORS =
      Stream.of(CgroupFiles.read(Path.of(CPU_INFO)).split("\n\n", -1))
          .filter(paragraph -> paragraph.startsWith("processor"))
          .toList();

  private final ExposedFiles exposedFiles;
  private final boolean runsAsRoot;

  /// Whether a program's cgroup limits both its memory and its CPU time. Java 25 ignores a cgroup
  /// that lacks either, and systemd before 252 doesn't delegate `cpu` to users.
  private final boolean hasOwnLimits;

  private final Map<String, CgroupMounts.Place> hierarchies;
  private final List<String> memoryInfo = CgroupFiles.read(Path.of(MEMORY_INFO)).lines().toList();

  VisibleLimits(SandboxResources resources, ExposedFiles exposedFiles) {
    MachineFacts facts = resources.facts();
    this.exposedFiles = exposedFiles;
    this.runsAsRoot = facts.runsAsRoot();
    // This comes first, because setting up the cgroups can move this process into another one.
    this.hasOwnLimits =
        resources
            .cgroupFactory()
            .controllers()
            .containsAll(Set.of(Controller.MEMORY, Controller.CPU));
    this.hierarchies = CgroupMounts.places(facts.mounts(), facts.cgroupMembership());
  }

  static int machineCores() {
    return Math.max(PROCESSORS.size(), Runtime.getRuntime().availableProcessors());
  }

  /// Writes the files for one sandbox, and returns the bubblewrap options that mount them.
  ///
  /// @param cleanup collects the step that removes the files
  List<String> options(SandboxLimits limits, Cgroup cgroup, CleanupSteps cleanup)
      throws IOException {
    Path folder = exposedFiles.folder().resolve("limits-" + RunFolder.randomName());
    cleanup.add(() -> Folders.remove(folder));
    List<String> options = new ArrayList<>();
    bind(options, write(folder.resolve("meminfo"), memoryInfo(limits)), MEMORY_INFO);
    // As with LXCFS, the other cores appear to be offline. The machine's list of possible cores
    // stays, because programs size their per-core tables by it, and can still run on any core.
    bind(options, Path.of(CPUS), CPUS);
    int cores = limits.wholeCores();
    if (cores < PROCESSORS.size() && Files.exists(Path.of(CPUS, "online"))) {
      String processors = String.join("\n\n", PROCESSORS.subList(0, cores)) + "\n";
      bind(options, write(folder.resolve("cpuinfo"), processors), CPU_INFO);
      bind(
          options,
          write(folder.resolve("online"), cores == 1 ? "0" : "0-" + (cores - 1)),
          CPUS + "/online");
    }
    addCgroups(options, folder.resolve("cgroup"), limits, cgroup);
    return options;
  }

  /// Runtimes trust only a cgroup that they find in `/proc/self/mountinfo`, so the program's real
  /// one is always mounted. Unless it is a version 2 cgroup that holds the limits, a folder of
  /// plain files then covers it.
  private void addCgroups(List<String> options, Path folder, SandboxLimits limits, Cgroup cgroup)
      throws IOException {
    long quota = CgroupFactory.quotaMicros(limits);
    if (hierarchies.containsKey(Controller.MEMORY.kernelName())) {
      for (String controller : V1_CONTROLLERS) {
        realCgroup(controller, cgroup)
            .ifPresent(real -> bind(options, real, CGROUPS + "/" + controller));
      }
      write(folder.resolve("memory/memory.limit_in_bytes"), limits.memoryBytes());
      write(folder.resolve("memory/memory.usage_in_bytes"), 0);
      write(folder.resolve("cpu/cpu.cfs_quota_us"), quota);
      write(folder.resolve("cpu/cpu.cfs_period_us"), CgroupFactory.PERIOD_MICROS);
    } else {
      if (Files.exists(Path.of(CONTROLLER_LIST))) {
        bind(options, write(folder.resolveSibling("cgroups"), V2_CONTROLLER_LIST), CONTROLLER_LIST);
      }
      Optional<Path> real = realCgroup(CgroupMounts.V2, cgroup);
      real.ifPresent(found -> bind(options, found, CGROUPS));
      if (real.isPresent() && hasOwnLimits) {
        return;
      }
      write(folder.resolve("cgroup.controllers"), "cpuset cpu io memory pids");
      write(folder.resolve("memory.max"), limits.memoryBytes());
      write(folder.resolve("memory.current"), 0);
      write(folder.resolve("cpu.max"), quota + " " + CgroupFactory.PERIOD_MICROS);
    }
    bind(options, folder, CGROUPS);
  }

  /// Returns the program's folder in one hierarchy, which is the node's unless the program has its
  /// own. Returns empty if bubblewrap couldn't reach it.
  private Optional<Path> realCgroup(String controller, Cgroup cgroup) throws IOException {
    CgroupMounts.Place place = hierarchies.get(controller);
    if (place == null) {
      return Optional.empty();
    }
    Optional<Path> own =
        cgroup.procsFiles().stream()
            .filter(file -> file.startsWith(place.mount()))
            .findFirst()
            .map(Path::getParent);
    if (own.isPresent() && runsAsRoot) { // The node's umask may have kept other users out.
      for (Path created : List.of(own.get(), own.get().resolve(".."))) {
        Files.setPosixFilePermissions(created, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
    Path real = own.orElse(place.processCgroup());
    return Files.isExecutable(real) && (!runsAsRoot || ExposedFiles.othersMayEnter(real))
        ? Optional.of(real)
        : Optional.empty();
  }

  /// Returns the lines of `/proc/meminfo` for an idle machine with the program's memory.
  private String memoryInfo(SandboxLimits limits) {
    return memoryInfo.stream()
        .map(line -> {
          String name = line.split(":", -1)[0];
          long kib = MEMORY_SIZES.contains(name) ? limits.memoryBytes() / ByteUnits.KIB : 0;
          return line.endsWith(" kB") && !name.equals("Hugepagesize")
              ? "%-15s %8d kB".formatted(name + ":", kib)
              : line;
        })
        .collect(Collectors.joining("\n"));
  }

  private Path write(Path file, Object content) throws IOException {
    exposedFiles.createFolders(Objects.requireNonNull(file.getParent()));
    exposedFiles.open(Files.writeString(file, content + "\n"), "r--r-----");
    return file;
  }

  private static void bind(List<String> options, Path source, String inside) {
    options.addAll(List.of("--ro-bind-try", source.toString(), inside));
  }
}
