package dev.millrace.console.frame;

import dev.millrace.client.access.Caller;
import java.util.List;
import java.util.stream.Stream;

/// An entry in the navigation menu. It is highlighted on all pages at or below its path.
///
/// @param icon the name of an icon in `icons.svg`
public record Section(String label, String icon, String path, boolean forAdministrators) {
  /// Returns the main entries, which are visible on a phone without opening a menu.
  public static List<Section> daily() {
    return List.of(
        new Section("Overview", "overview", "/", false),
        new Section("Files", "folder", "/files", false),
        new Section("Jobs", "jobs", "/jobs", false),
        new Section("Analyses", "signal", "/analyses", false),
        new Section("SQL", "table", "/sql", false));
  }

  /// The entries under "Manage".
  public static List<Section> manage(Caller caller) {
    return Stream.of(
            new Section("Shared links", "link", "/links", false),
            new Section("Connect", "download", "/connect", false),
            new Section("Watchers", "upload", "/watchers", false),
            new Section("Machines", "machine", "/machines", false),
            new Section("Backup", "space", "/backup", true),
            new Section("People", "people", "/people", true),
            new Section("Access", "lock", "/access", true),
            new Section("Audit log", "audit", "/audit", true),
            new Section("Settings", "settings", "/settings", true))
        .filter(section -> !section.forAdministrators || caller.administrator())
        .toList();
  }

  public boolean contains(String page) {
    return page.equals(path) || page.startsWith(path + "/");
  }
}
