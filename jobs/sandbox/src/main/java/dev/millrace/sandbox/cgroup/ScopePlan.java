package dev.millrace.sandbox.cgroup;

import java.nio.file.Path;

/// How a process under systemd obtains a cgroup that it may subdivide: by asking the system's or
/// the user's service manager for a transient scope. Each scope starts with one process.
///
/// A node that runs as a service is never moved out of that service's cgroup, because the limits
/// and other settings of its unit must continue to apply. If the node's user may write to the
/// manager's whole cgroup hierarchy, the programs get a separate scope beside the node.
///
/// A separate scope doesn't work from a login session. The session's cgroup belongs to root, so
/// only the manager can move a process out of it, and the node couldn't move its programs into the
/// scope. In that case the node itself is moved into the new scope, and creates the programs'
/// cgroups there.
enum ScopePlan {
  /// Root asks the system's manager for a scope that holds only programs.
  SYSTEM_BESIDE,
  /// A process under the user's own manager asks it for a scope that holds only programs.
  USER_BESIDE,
  /// A process in a login session asks the user's manager for a scope that holds it and its
  /// programs.
  USER_MOVED,
  /// A system service that runs as an ordinary user gets no scope. Only a change to its unit file
  /// can help.
  NONE;

  /// Chooses the plan for this process.
  ///
  /// @param user the process's Unix user id
  /// @param group the process's cgroup, as a path in the kernel's hierarchy
  static ScopePlan of(int user, Path group) {
    if (user == 0) {
      return SYSTEM_BESIDE;
    }
    Path manager = Path.of("user@" + user + ".service");
    for (Path unit : group) {
      if (unit.equals(manager)) {
        return USER_BESIDE;
      }
    }
    return group.toString().endsWith(".scope") ? USER_MOVED : NONE;
  }

  boolean usesUserManager() {
    return this != SYSTEM_BESIDE;
  }
}
