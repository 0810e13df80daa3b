package dev.millrace.base;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// How well a machine isolates commands and queries, from the weakest level to the strongest.
public enum SandboxLevel {
  /// No isolation: a program can read whatever the node can, including its keys.
  NONE,
  /// Landlock restricts file access and a seccomp allow-list restricts system calls, but there are
  /// no Linux namespaces. Resource limits are enforced by polling the program's usage.
  RESTRICTED,
  /// The bubblewrap tool runs the program in its own namespaces. Limits are enforced by polling.
  WATCHED,
  /// Like `WATCHED`, but the kernel enforces the limits through cgroups.
  FULL;

  public boolean isAtLeast(SandboxLevel other) {
    return compareTo(other) >= 0;
  }

  /// Whether a program gets its own view of the file system, in which its files are at fixed paths
  /// such as `/program` and `/env`.
  public boolean hasNamespaces() {
    return isAtLeast(WATCHED);
  }

  /// The name that users see and type.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The level with this [#label], if there is one.
  public static Optional<SandboxLevel> ofLabel(String label) {
    return Stream.of(values()).filter(level -> level.label().equals(label)).findFirst();
  }
}
