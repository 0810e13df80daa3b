package dev.millrace.sandbox;

import dev.millrace.base.Check;
import java.nio.file.Path;

/// A folder that a sandboxed program can read but not change. The sandbox doesn't inspect its
/// contents.
///
/// @param host the path on this machine, inside [Sandbox#readOnlyFolderParent]
/// @param inside the path at which the program sees it: a top-level folder such as `/input`.
///   Without namespaces, this path is replaced by the real one in variables whose names begin with
///   `MILLRACE_`
public record ReadOnlyFolder(Path host, String inside) {
  public ReadOnlyFolder {
    Check.that(host.isAbsolute() && inside.matches("/[a-z]+"), "folder %s at %s", host, inside);
  }
}
