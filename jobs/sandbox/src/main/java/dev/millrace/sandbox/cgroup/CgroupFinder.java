package dev.millrace.sandbox.cgroup;

import dev.millrace.sandbox.os.MachineFacts;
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
/// Cgroups version 1 is preferred if it has the memory, pids or cpu controller, because a machine
/// with both versions keeps its controllers in version 1.
///
/// With version 2 under systemd, this process may create child cgroups only in a subtree that was
/// delegated to it. The choices are tried in this order:
///
/// 1. The current cgroup, if it was delegated. Systemd 251 and later mark such a folder with the
///    attribute `user.delegate`.
/// 2. A new *scope* (a systemd unit with its own cgroup), requested from systemd.
/// 3. The current cgroup after all, provided that it contains only this process, as in a dedicated
///    unit.
public final class CgroupFinder {
  static final String DELEGATION_ADVICE =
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

  /// Java's name for the extended attribute `user.delegate`.
  private static final String DELEGATED = "user:delegate";

  private static final Set<Controller> LIMITS =
      EnumSet.of(Controller.MEMORY, Controller.PIDS, Controller.CPU);

  private final MachineFacts facts;
  private final Scopes scopes;
  private final Path folderListFile;
  private final String name;

  /// Creates a finder. The machine isn't changed until `open` is called.
  ///
  /// @param folderListFile a file that lists the created cgroup folders. If the process is killed,
  ///   the next start uses it to remove them
  /// @param name the name of these folders; no other sandbox on the machine has it
  public CgroupFinder(MachineFacts facts, Scopes scopes, Path folderListFile, String name) {
    this.facts = facts;
    this.scopes = scopes;
    this.folderListFile = folderListFile;
    this.name = name;
  }

  /// Sets up the cgroups. If none can be used, this returns a `NoCgroups`, a stand-in without
  /// limits that gives the reason and advice for the administrator.
  public CgroupFactory open() throws IOException {
    CgroupMounts mounts = CgroupMounts.parse(facts.mounts(), facts.cgroupMembership());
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
    recordFolders(
        places.values().stream()
            .flatMap(place -> CgroupsV1.candidates(place, name))
            .map(Path::toString)
            .distinct()
            .toList());
    return CgroupsV1.open(places, name);
  }

  private CgroupFactory v2(CgroupMounts.Place place) throws IOException {
    Path currentCgroup = place.processCgroup();
    Path parent = currentCgroup.getParent();
    // When a cgroup is subdivided, the node's processes move to its child `supervisor`. If this
    // process is already there, the cgroup to use is the parent.
    boolean inSupervisorLeaf = currentCgroup.endsWith(CgroupsV2.SUPERVISOR);
    Path cgroup = inSupervisorLeaf && parent != null ? parent : currentCgroup;
    Optional<String> rejection = rejection(cgroup, inSupervisorLeaf);
    if (rejection.isEmpty()) {
      return subdivide(cgroup, facts.processId());
    }
    String why = rejection.get();
    if (facts.usesSystemd()) {
      switch (scopes.requestScope(place.group(), currentCgroup)) {
        case Scopes.Response.Granted granted -> {
          return subdivideGrantedScope(granted);
        }
        case Scopes.Response.Refused refused -> why += "; " + refused.why();
      }
      if (CgroupFiles.processes(cgroup).equals(List.of(facts.processId())) && usable(cgroup)) {
        return subdivide(cgroup, facts.processId());
      }
    }
    return new NoCgroups(why, DELEGATION_ADVICE);
  }

  /// Returns the reason why child cgroups can't be created in `cgroup`, if there is one.
  ///
  /// @param inSupervisorLeaf whether this process is already in the `supervisor` child of `cgroup`.
  ///   The cgroup has then been subdivided before, so its delegation isn't checked again
  private Optional<String> rejection(Path cgroup, boolean inSupervisorLeaf) {
    if (CgroupsV2.available(cgroup).isEmpty()) {
      return Optional.of("the cgroup " + cgroup + " has no controllers");
    }
    if (!usable(cgroup)) {
      return Optional.of("the cgroup " + cgroup + " belongs to another user");
    }
    return !inSupervisorLeaf && facts.usesSystemd() && !delegated(cgroup)
        ? Optional.of("the cgroup " + cgroup + " belongs to systemd and was not delegated")
        : Optional.empty();
  }

  private static boolean usable(Path cgroup) {
    return Files.isWritable(cgroup.resolve(CgroupFiles.PROCESSES))
        && !CgroupsV2.available(cgroup).isEmpty();
  }

  private CgroupFactory subdivideGrantedScope(Scopes.Response.Granted granted) throws IOException {
    Optional<CgroupMounts.Place> place = CgroupMounts.parse(facts.mounts(), granted.groups()).v2();
    return place.isPresent()
        ? subdivide(place.get().processCgroup(), granted.process())
        : new NoCgroups("the scope that systemd gave is not in the tree", DELEGATION_ADVICE);
  }

  /// Creates the sandbox's cgroups below the cgroup v2 folder `cgroup`, or returns a stand-in
  /// without limits if that fails.
  ///
  /// @param process the id of a process in that cgroup
  private CgroupFactory subdivide(Path cgroup, long process) throws IOException {
    recordFolders(List.of(cgroup.resolve(name).toString()));
    try {
      return CgroupsV2.open(cgroup, name, process);
    } catch (IOException e) {
      LOG.warn("event=control-group-unusable group={} reason=\"{}\"", cgroup, e.getMessage());
      return new NoCgroups(
          "the group " + cgroup + " cannot be divided: " + e.getMessage(), DELEGATION_ADVICE);
    }
  }

  private static boolean delegated(Path cgroup) {
    try {
      byte[] value = (byte[]) Files.getAttribute(cgroup, DELEGATED);
      return value.length == 1 && value[0] == '1';
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      return false; // it has no such attribute
    }
  }

  private void recordFolders(List<String> folders) throws IOException {
    Files.write(folderListFile, folders);
  }

  /// Removes the cgroups that a killed process left behind.
  public void removeLeftovers() throws IOException {
    List<String> folders = new ArrayList<>();
    if (Files.exists(folderListFile)) {
      folders.addAll(Files.readAllLines(folderListFile));
    }
    CgroupFiles.removeLeftovers(
        folders.stream().map(Path::of).filter(folder -> folder.endsWith(name)).toList());
    Files.deleteIfExists(folderListFile);
  }

  /// Closes the cgroups, and deletes the list of their folders.
  public void close(CgroupFactory cgroupFactory) throws IOException {
    cgroupFactory.close();
    Files.deleteIfExists(folderListFile);
  }
}
