package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import java.util.Map;

/// Finishes a rolling upgrade by switching to the new data format.
public final class UpgradeCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .actions("finish")
        .words(
            "finish",
            1,
            1,
            "Switch to the new data format. After this, you can't go back to an older release");
  }

  @Override
  public void run(Arguments arguments, Session session) {

    int format = session.cluster().finishUpgrade();
    session.printResult(Map.of("format", format), "the cluster writes format " + format);
  }
}
