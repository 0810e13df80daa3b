package dev.millrace.sandbox;

import dev.millrace.base.Check;
import java.nio.file.Path;

/// A folder that one attempt can read but not change. The sandbox doesn't inspect its contents.
///
/// @param host a path inside [Sandbox#viewFolder]
/// @param inside the path at which the program sees it: `/` and one name. Without a sandbox, this
///   path is replaced by the real one in variables whose names begin with `MILLRACE_`
public record ReadOnlyFolder(Path host, String inside) {
  public ReadOnlyFolder {
    Check.that(host.isAbsolute() && inside.matches("/[a-z]+"), "folder %s at %s", host, inside);
  }
}
