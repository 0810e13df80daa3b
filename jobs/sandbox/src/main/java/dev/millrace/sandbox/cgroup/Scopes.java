package dev.millrace.sandbox.cgroup;

import java.nio.file.Path;

/// Asks systemd for scopes: cgroups that this process may subdivide.
public interface Scopes extends AutoCloseable {
  /// The result of a request.
  sealed interface Response {
    /// The scope was granted.
    ///
    /// @param process the process in the scope: this one, or one that keeps the scope alive until
    ///   [Scopes#close]
    /// @param groups the text of that process's `/proc/PID/cgroup`
    record Granted(long process, String groups) implements Response {}

    /// The request was refused.
    ///
    /// @param why the reason, in a few words
    record Refused(String why) implements Response {}
  }

  /// Asks for a scope.
  ///
  /// @param group this process's cgroup, as a path in the kernel's hierarchy
  /// @param folder the path of that cgroup in the file system
  Response requestScope(Path group, Path folder);

  /// Ends the processes that keep the scopes alive.
  @Override
  void close();
}
