package dev.millrace.console.access;

import dev.millrace.client.access.Right;
import java.util.Set;

/// The sets of permissions that Manage access offers.
public enum Preset {
  VIEWER("Viewer", "Can open and download files.", Set.of(Right.READ)),
  EDITOR(
      "Editor",
      "Can also upload, change and delete files.",
      Set.of(Right.READ, Right.WRITE, Right.DELETE));

  private final String label;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  private final Set<Right> rights;

  Preset(String label, String description, Set<Right> rights) {
    this.label = label;
    this.description = description;
    this.rights = rights;
  }

  public String label() {
    return label;
  }

  public String description() {
    return description;
  }

  Set<Right> rights() {
    return rights;
  }
}
