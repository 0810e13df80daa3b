package dev.millrace.sandbox;

import dev.millrace.base.Check;
import java.nio.file.Path;

/// A folder that one attempt can read but not change. The sandbox does not look into it.
///
/// @param host inside of [Sandbox#viewFolder]
/// @param inside where the program sees it: `/` and one name. Without a sandbox, the variables that
///   begin with `MILLRACE_` and name this path get the real one
public record ReadOnlyFolder(Path host, String inside) {
  public ReadOnlyFolder {
    Check.that(host.isAbsolute() && inside.matches("/[a-z]+"), "folder %s at %s", host, inside);
  }
}
