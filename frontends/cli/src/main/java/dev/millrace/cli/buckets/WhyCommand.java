package dev.millrace.cli.buckets;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.client.operation.RetentionOperations.OfVersion;
import dev.millrace.client.operation.RetentionOperations.Why;

/// Explains when a file version expires, and why.
public final class WhyCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("VERSION", "Use this version instead of the current one", "--version")
        .words("BUCKET/KEY", 1, 1, "The file to check")
        .example("millrace why lab/report.pdf");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ObjectName name = ObjectName.parse(arguments.word(0));
    var request = new OfVersion(name.bucket(), name.key(), arguments.version());
    Why why = session.call(RetentionOperations.WHY, request);

    // `requests` is the number of downloads. They are counted only in buckets where each download
    // extends the version's life.
    session.printResult(
        JsonFields.of(why).with("keptUntilMillis", why.keptUntilMillis()),
        why.keptUntilMillis().map(end -> "until " + session.time(end)).orElse("no end")
            + (why.requests() > 0 ? " (" + Printable.count(why.requests(), "request") + ")" : "")
            + ": "
            + why.reason());
  }
}
