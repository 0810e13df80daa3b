package dev.millrace.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and opens the cgroups that this process may use to limit sandboxed programs.
///
/// Version 1 is preferred if it has any of the limiting controllers, because a machine with both
/// versions keeps its controllers there. Under systemd, this process may subdivide a version 2
/// subtree only if the subtree was delegated. Systemd 251 and later mark such a folder with the
/// attribute `user.delegate`. If the subtree wasn't delegated, this class asks systemd for a scope.
/// If systemd refuses, the current cgroup is used provided that it contains only this process, as
/// in a dedicated unit.
final class CgroupFinder {
  static final String DELEGATION =
      """
      give it a control group of its own:
      as a service: [Service] Delegate=yes ExecStart=/opt/millrace/millrace up
      as an ordinary user who has logged in: apt install dbus-user-session, then log in again; or \
      systemd-run --user --scope -p Delegate=yes ./millrace up
      where 'cpu' is missing for users, as root: mkdir -p /etc/systemd/system/user@.service.d && \
      printf '[Service]\\nDelegate=cpu cpuset io memory pids\\n' \
      > /etc/systemd/system/user@.service.d/delegate.conf && systemctl daemon-reload\
      """;

  private static final Logger LOG = LoggerFactory.getLogger(CgroupFinder.class);
  private static final String DELEGATED = "user:delegate";
  private static final Set<Controller> LIMITS =
      EnumSet.of(Controller.MEMORY, Controller.PIDS, Controller.CPU);

  private final MachineFacts facts;
  private final Scopes scopes;
  private final Path noted;
  private final String name;

  /// @param noted a file that lists the created folders. If the process is killed, the next start
  ///   uses it to remove them
  /// @param name the name of these folders; no other sandbox on the machine has it
  CgroupFinder(MachineFacts facts, Scopes scopes, Path noted, String name) {
    this.facts = facts;
    this.scopes = scopes;
    this.noted = noted;
    this.name = name;
  }

  CgroupFactory open() throws IOException {
    CgroupMounts mounts = CgroupMounts.parse(facts.mounts(), facts.groups());
    if (mounts.v1().keySet().stream().anyMatch(LIMITS::contains)) {
      return v1(mounts.v1());
    }
    if (mounts.v2().isPresent()) {
      return v2(mounts.v2().get());
    }
    return new NoCgroups(
        "no cgroups are mounted", "mount -t cgroup2 none /sys/fs/cgroup, or boot with systemd");
  }

  private CgroupFactory v1(Map<Controller, CgroupMounts.Place> places) throws IOException {
    note(
        places.values().stream()
            .flatMap(place -> CgroupsV1.candidates(place, name))
            .map(Path::toString)
            .distinct()
            .toList());
    return CgroupsV1.open(places, name);
  }

  private CgroupFactory v2(CgroupMounts.Place place) throws IOException {
    Path own = place.own();
    Path parent = own.getParent();
    boolean inLeaf = own.endsWith(CgroupsV2.SUPERVISOR);
    Path part = inLeaf && parent != null ? parent : own;
    Optional<String> rejection = rejection(part, inLeaf);
    if (rejection.isEmpty()) {
      return divided(part, facts.process());
    }
    String why = rejection.get();
    if (facts.systemd()) {
      switch (scopes.requestScope(place.group(), own)) {
        case Scopes.Response.Granted granted -> {
          return given(granted);
        }
        case Scopes.Response.Refused refused -> why += "; " + refused.why();
      }
      if (CgroupFiles.processes(part).equals(List.of(facts.process())) && usable(part)) {
        return divided(part, facts.process());
      }
    }
    return new NoCgroups(why, DELEGATION);
  }

  /// Returns the reason why a cgroup can't be subdivided, if there is one.
  private Optional<String> rejection(Path part, boolean inLeaf) {
    if (CgroupsV2.available(part).isEmpty()) {
      return Optional.of("the cgroup " + part + " has no controllers");
    }
    if (!usable(part)) {
      return Optional.of("the cgroup " + part + " belongs to another user");
    }
    return !inLeaf && facts.systemd() && !delegated(part)
        ? Optional.of("the cgroup " + part + " belongs to systemd and was not delegated")
        : Optional.empty();
  }

  private static boolean usable(Path part) {
    return Files.isWritable(part.resolve(CgroupFiles.PROCESSES))
        && !CgroupsV2.available(part).isEmpty();
  }

  private CgroupFactory given(Scopes.Response.Granted granted) throws IOException {
    Optional<CgroupMounts.Place> place = CgroupMounts.parse(facts.mounts(), granted.groups()).v2();
    return place.isPresent()
        ? divided(place.get().own(), granted.process())
        : new NoCgroups("the scope that systemd gave is not in the tree", DELEGATION);
  }

  /// Creates the sandbox's cgroups below the cgroup v2 folder `part`, or returns a stand-in without
  /// limits if that fails.
  ///
  /// @param process the id of a process in that cgroup
  private CgroupFactory divided(Path part, long process) throws IOException {
    note(List.of(part.resolve(name).toString()));
    try {
      return CgroupsV2.open(part, name, process);
    } catch (IOException e) {
      LOG.warn("event=control-group-unusable group={} reason=\"{}\"", part, e.getMessage());
      return new NoCgroups(
          "the group " + part + " cannot be divided: " + e.getMessage(), DELEGATION);
    }
  }

  private static boolean delegated(Path part) {
    try {
      byte[] value = (byte[]) Files.getAttribute(part, DELEGATED);
      return value.length == 1 && value[0] == '1';
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      return false; // it has no such attribute
    }
  }

  private void note(List<String> folders) throws IOException {
    Files.write(noted, folders);
  }

  /// Removes the groups that a killed process left.
  void removeRemains() throws IOException {
    List<String> folders = new ArrayList<>();
    if (Files.exists(noted)) {
      folders.addAll(Files.readAllLines(noted));
    }
    CgroupFiles.removeRemains(
        folders.stream().map(Path::of).filter(folder -> folder.endsWith(name)).toList());
    Files.deleteIfExists(noted);
  }

  /// Closes the groups, and deletes the list of their folders.
  void close(CgroupFactory cgroupFactory) throws IOException {
    cgroupFactory.close();
    Files.deleteIfExists(noted);
  }
}
