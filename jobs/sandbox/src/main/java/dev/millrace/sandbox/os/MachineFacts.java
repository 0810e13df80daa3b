package dev.millrace.sandbox.os;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The facts that the sandbox needs about the machine and about this process.
public interface MachineFacts {
  /// The name of the architecture in Java, such as `amd64`.
  String architecture();

  /// Whether this process runs as root.
  boolean runsAsRoot();

  /// The user id of this process.
  int userId();

  /// The id of this process.
  long processId();

  /// The path of one of the system's programs, if it is installed.
  Optional<Path> tool(String name);

  /// The environment of this process. It can contain secrets.
  Map<String, String> environment();

  /// The text of `/proc/self/mountinfo`.
  String mounts();

  /// The text of `/proc/self/cgroup`.
  String cgroupMembership();

  /// The text of `/proc/PROCESS/cgroup`; empty when the process is gone.
  String cgroupMembership(long process);

  /// Reads a kernel setting by its path under `/proc/sys`. Returns empty if this kernel doesn't
  /// have the setting.
  Optional<String> kernelSetting(String name);

  /// The newest version of Landlock to use. Tests lower it to imitate older kernels.
  default int maxLandlockAbi() {
    return Integer.MAX_VALUE;
  }

  /// Whether systemd manages this machine and its cgroup hierarchy.
  boolean usesSystemd();

  /// Folders that root can create and that unprivileged users can read, in order of preference. A
  /// node that runs as root keeps the files for its programs in one, because they run unprivileged.
  List<Path> publicFolders();
}
