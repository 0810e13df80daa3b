package dev.millrace.cli.buckets;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.client.operation.RetentionOperations.OfVersion;
import dev.millrace.client.operation.RetentionOperations.Why;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("keptUntilMillis", why.keptUntilMillis().orElse(null));
    fields.put("requests", why.requests());
    fields.put("reason", why.reason());
    why.lifecycle().ifPresent(it -> fields.put("lifecycle", RecordJson.fields(it)));
    why.lock().ifPresent(it -> fields.put("lock", RecordJson.fields(it)));
    // `requests` is the number of downloads. They are counted only in buckets where each download
    // extends the version's life.
    session.printResult(
        fields,
        why.keptUntilMillis().map(end -> "until " + session.time(end)).orElse("no end")
            + (why.requests() > 0 ? " (" + Printable.count(why.requests(), "request") + ")" : "")
            + ": "
            + why.reason());
  }
}
