package dev.millrace.sandbox;

import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A cgroup that limits this process itself. It doesn't require root if the machine lets users
/// create cgroups.
public final class OwnGroup implements AutoCloseable {
  private static final int THREADS = 4096;
  private static final String NAME = "millrace-volunteer";

  private final Starter starter = new Starter();
  private final MachineFacts facts = new SystemFacts();
  private final Scopes scopes = new SystemdScopes(facts, starter, NAME);

  /// Maps each cgroup that the process has joined to the one to which it returns on close.
  private final Map<Path, Path> joined = new LinkedHashMap<>();

  private Optional<ControlGroup> group = Optional.empty();
  private boolean limitsCores;

  private OwnGroup() {}

  /// Moves this process into a new group, as far as the machine allows that.
  public static OwnGroup enter(double cores, long memoryBytes) {
    var own = new OwnGroup();
    try {
      own.join(new SandboxLimits(memoryBytes, THREADS, cores, memoryBytes, Long.MAX_VALUE));
    } catch (IOException | MillraceException _) {
      own.close();
    }
    return own;
  }

  private void join(SandboxLimits limits) throws IOException {
    // Nothing may stay on the disk, so the list of folders is not kept.
    // house: it holds the names of control groups
    Path noted = Files.createTempFile(NAME, "");
    ControlGroups groups;
    try {
      groups = new GroupsFinder(facts, scopes, noted, NAME).open();
    } finally {
      Files.deleteIfExists(noted);
    }
    ControlGroup made = groups.make(Long.toString(facts.process()));
    group = Optional.of(made);
    made.limit(limits);
    for (Path file : made.joins()) {
      Path folder = Objects.requireNonNull(file.getParent());
      Path base = Objects.requireNonNull(folder.getParent());
      removeRemains(base);
      Path leaf = base.resolveSibling(CgroupsV2.SUPERVISOR);
      joined.put(folder, Files.isDirectory(leaf) ? leaf : base.resolve(".."));
      ControlFiles.write(file, facts.process());
    }
    limitsCores = groups.controllers().contains(Controller.CPU);
  }

  /// Removes the empty groups of processes that were killed.
  private static void removeRemains(Path base) throws IOException {
    try (Stream<Path> entries = Files.list(base)) {
      entries
          .filter(entry -> String.valueOf(entry.getFileName()).matches("[0-9]+"))
          .filter(
              entry -> !Files.exists(Path.of("/proc").resolve(String.valueOf(entry.getFileName()))))
          .forEach(ControlFiles::remove);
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
    for (Path outside : joined.values()) {
      try {
        ControlFiles.write(outside.resolve(ControlFiles.PROCESSES), facts.process());
      } catch (IOException _) {
        // The group stays, and is removed at the next start.
      }
    }
    group.ifPresent(ControlGroup::remove);
    joined.keySet().stream().map(Path::getParent).forEach(ControlFiles::remove);
    joined.clear();
    scopes.close();
    starter.close();
  }
}
