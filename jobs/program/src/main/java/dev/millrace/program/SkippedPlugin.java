package dev.millrace.program;

import java.util.Set;

/// A plug-in that was skipped because it could not be loaded.
///
/// @param plugin the name of its jar
/// @param names the names of its instructions, which may be incomplete
/// @param why a one-line message in the form `what: why: what to do`
public record SkippedPlugin(String plugin, Set<String> names, String why) {
  public SkippedPlugin {
    names = Set.copyOf(names);
  }

  /// Whether an instruction of this name probably belongs to this plug-in: its jar declares the
  /// name, or is named after it.
  boolean mayProvide(String name) {
    return names.contains(name)
        || (!name.isEmpty() && (plugin.startsWith(name + ".") || plugin.startsWith(name + "-")));
  }
}
