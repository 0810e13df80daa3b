package dev.millrace.cli.process;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ProductVersion;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonFields;

/// Shows the program's version, and the commit that it was built from.
public final class VersionCommand implements Command {
  @Override
  public void run(Arguments arguments, Session session) {
    String version = ProductVersion.current();
    JsonFields fields =
        new JsonFields().with("version", version).with("java", Runtime.version().toString());
    // The launcher script sets this property if it knows the build's commit.
    String commit = System.getProperty("millrace.commit");
    fields.with("commit", commit);
    String origin = commit == null ? "" : ", commit " + commit;
    session.printResult(
        fields, "millrace " + version + " (Java " + Runtime.version() + origin + ")");
  }
}
