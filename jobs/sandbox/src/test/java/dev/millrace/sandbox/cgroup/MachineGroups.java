package dev.millrace.sandbox.cgroup;

import dev.millrace.sandbox.os.Facts;
import dev.millrace.sandbox.os.SystemFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Arranges control groups for a test, in the version that has this machine's controllers. Needs
/// root.
public final class MachineGroups implements AutoCloseable {
  private final SystemFacts real = new SystemFacts();
  private final CgroupMounts mounts = CgroupMounts.parse(real.mounts(), real.cgroupMembership());
  private final List<Path> made = new ArrayList<>();

  public int version() {
    return mounts.v1().containsKey(Controller.MEMORY) ? 1 : 2;
  }

  /// This machine, as it looks to a process that was not given the controller.
  public Facts without(String controller) throws IOException {
    if (version() == 1) {
      return new Facts()
          .mounts(
              real.mounts()
                  .lines()
                  .filter(line -> !line.matches(".* - cgroup .*," + controller + "(,.*)?"))
                  .collect(Collectors.joining("\n")));
    }
    Path part = newPart();
    Files.writeString(part.resolveSibling("cgroup.subtree_control"), "-" + controller);
    return new Facts().usesSystemd(false).cgroupMembership("0::/" + root().relativize(part));
  }

  /// Gives groups to a user, as the remedies of `doctor` do.
  ///
  /// @return the words that start a command where it can use them
  public List<String> giveTo(int user) throws IOException {
    if (version() == 1) {
      for (Path tree : mounts.v1().values().stream().map(CgroupMounts.Place::mount).toList()) {
        Path group = tree.resolve("millrace");
        if (!made.contains(group)) {
          made.add(Files.createDirectory(group));
          changeOwner(user, group, "", "cgroup.procs");
        }
      }
      return List.of();
    }
    Path part = newPart();
    changeOwner(user, part, "", "cgroup.procs", "cgroup.subtree_control");
    Files.setAttribute(part, "user:delegate", new byte[] {'1'});
    return List.of("sh", "-c", "echo 0 > \"$0\"/cgroup.procs && exec \"$@\"", part.toString());
  }

  private static void changeOwner(int user, Path group, String... files) throws IOException {
    for (String file : files) {
      Files.setAttribute(group.resolve(file), "unix:uid", user);
    }
  }

  private Path root() {
    return mounts.v2().orElseThrow().mount();
  }

  private Path newPart() throws IOException {
    String name = "millrace-test-" + real.processId();
    var _ = CgroupsV2.open(root(), name, real.processId());
    made.add(root().resolve(name));
    return Files.createDirectory(made.getLast().resolve("part"));
  }

  @Override
  public void close() throws IOException {
    for (Path group : made) {
      try (Stream<Path> below = Files.walk(group)) {
        for (Path folder : below.filter(Files::isDirectory).toList().reversed()) {
          Files.delete(folder);
        }
      }
    }
  }
}
