package dev.millrace.console.frame;

import dev.millrace.client.access.Caller;
import java.util.List;
import java.util.stream.Stream;

/// An entry of the navigation. It is the current one on all pages whose paths begin with its path.
///
/// @param icon a name in `icons.svg`
public record Section(String label, String icon, String path, boolean forAdministrators) {
  /// The entries that a phone shows without a further tap.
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
