package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Syntax;
import dev.millrace.local.SymlinkMode;

/// The option `--links` of commands that upload local folders for a job. A job reads only files, so
/// a link is either followed or refused.
public final class InputLinks {
  static final String NAME = "--links";

  private InputLinks() {}

  public static void define(Syntax syntax) {
    syntax.value(
        "inside|follow",
        "How to handle symbolic links in a local folder: 'inside' refuses links that lead out of the folder (default), and 'follow' uploads their targets",
        NAME);
  }

  public static SymlinkMode of(Arguments arguments) {
    return arguments
        .constant(NAME, new SymlinkMode[] {SymlinkMode.INSIDE, SymlinkMode.FOLLOW})
        .orElse(SymlinkMode.INSIDE);
  }
}
