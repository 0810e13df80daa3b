package dev.millrace.base;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// How well a machine isolates commands and queries, from the weakest level to the strongest.
public enum SandboxLevel {
  /// No isolation: a program can read whatever the node can, including its keys.
  NONE,
  /// Landlock and a seccomp allow-list, without namespaces. Limits are enforced by polling.
  RESTRICTED,
  /// The namespaces of bubblewrap. Limits are enforced by polling.
  WATCHED,
  /// The namespaces of bubblewrap. Limits are enforced by cgroups.
  FULL;

  public boolean isAtLeast(SandboxLevel other) {
    return compareTo(other) >= 0;
  }

  /// Whether programs have fixed paths, such as `/program` and `/env`.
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
