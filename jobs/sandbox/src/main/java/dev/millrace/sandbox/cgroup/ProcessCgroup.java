package dev.millrace.sandbox.cgroup;

import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.os.MachineFacts;
import dev.millrace.sandbox.os.ProcessStarter;
import dev.millrace.sandbox.os.SystemFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A cgroup with which a volunteer process (one that donates a PC's spare CPU time) limits its own
/// CPU and memory use. It doesn't require root if the machine lets users create cgroups.
public final class ProcessCgroup implements AutoCloseable {
  private static final int MAX_THREADS = 4096;
  private static final String NAME = "millrace-volunteer";

  private final ProcessStarter starter = new ProcessStarter();
  private final MachineFacts facts = new SystemFacts();
  private final Scopes scopes = new SystemdScopes(facts, starter, NAME);

  /// Maps each cgroup that the process has joined to the one to which it returns on close.
  private final Map<Path, Path> returnCgroupByJoined = new LinkedHashMap<>();

  private Optional<Cgroup> cgroup = Optional.empty();
  private boolean limitsCores;

  private ProcessCgroup() {}

  /// Moves this process into a new cgroup with these limits. If the machine doesn't allow that, the
  /// process stays unlimited.
  public static ProcessCgroup enter(double cores, long memoryBytes) {
    var processCgroup = new ProcessCgroup();
    try {
      processCgroup.join(
          new SandboxLimits(memoryBytes, MAX_THREADS, cores, memoryBytes, Long.MAX_VALUE));
    } catch (IOException | MillraceException _) {
      processCgroup.close();
    }
    return processCgroup;
  }

  private void join(SandboxLimits limits) throws IOException {
    // `CgroupFinder` lists the cgroups that it creates in a file, for cleaning up after a crash. A
    // volunteer must leave nothing on the disk, so it gets a temporary file that is deleted below.
    // NOLINT: the file needs no encryption, because it holds only the names of cgroups
    Path folderListFile = Files.createTempFile(NAME, "");
    CgroupFactory cgroupFactory;
    try {
      cgroupFactory = new CgroupFinder(facts, scopes, folderListFile, NAME).open();
    } finally {
      Files.deleteIfExists(folderListFile);
    }
    Cgroup created = cgroupFactory.create(Long.toString(facts.processId()));
    cgroup = Optional.of(created);
    created.limit(limits);
    // Join the new cgroup in each hierarchy. `folder` is `<parent>/millrace-volunteer/<pid>`, and
    // `base` is the folder above it. On close, the process moves to `<parent>`. Under version 2, a
    // cgroup that enables controllers for its children can't hold processes itself, so the process
    // moves to `<parent>/supervisor` if that exists.
    for (Path file : created.procsFiles()) {
      Path folder = Objects.requireNonNull(file.getParent());
      Path base = Objects.requireNonNull(folder.getParent());
      removeLeftovers(base);
      Path leaf = base.resolveSibling(CgroupsV2.SUPERVISOR);
      returnCgroupByJoined.put(folder, Files.isDirectory(leaf) ? leaf : base.resolve(".."));
      CgroupFiles.write(file, facts.processId());
    }
    limitsCores = cgroupFactory.controllers().contains(Controller.CPU);
  }

  /// Removes the empty groups of processes that were killed.
  private static void removeLeftovers(Path base) throws IOException {
    try (Stream<Path> entries = Files.list(base)) {
      entries
          .filter(entry -> String.valueOf(entry.getFileName()).matches("[0-9]+"))
          .filter(
              entry -> !Files.exists(Path.of("/proc").resolve(String.valueOf(entry.getFileName()))))
          .forEach(CgroupFiles::remove);
    }
  }

  /// Whether the kernel limits this process's CPU time.
  public boolean limitsCores() {
    return limitsCores;
  }

  /// Leaves the cgroup and removes it, without killing any process.
  @Override
  public void close() {
    limitsCores = false;
    for (Path outside : returnCgroupByJoined.values()) {
      try {
        CgroupFiles.write(outside.resolve(CgroupFiles.PROCESSES), facts.processId());
      } catch (IOException _) {
        // The group stays, and is removed at the next start.
      }
    }
    cgroup.ifPresent(Cgroup::remove);
    returnCgroupByJoined.keySet().stream().map(Path::getParent).forEach(CgroupFiles::remove);
    returnCgroupByJoined.clear();
    scopes.close();
    starter.close();
  }
}
