package dev.millrace.cli.accounts;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.client.operation.AuditOperations;
import dev.millrace.client.operation.AuditOperations.Export;
import dev.millrace.client.operation.AuditOperations.Rows;
import dev.millrace.client.operation.RecordCsv;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// `millrace records export` writes all records of one kind, such as users, links or audit entries,
/// as JSON or CSV.
public final class RecordsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.actions("export KIND --csv");
    syntax
        .flag("Write CSV (RFC 4180) instead of a JSON array", "--csv")
        .words(
            "export KIND", 2, 2, "KIND is users, groups, credentials, access-keys, links or audit")
        .example("millrace records export audit --csv > audit.csv");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    // There is only one action. This call rejects any other word in its place.
    var _ = arguments.action();
    boolean csv = arguments.flag("--csv");
    if (csv && session.json()) {
      throw new UsageException("--csv and --json can't be combined: use only one of them");
    }
    String kind = arguments.word(1);
    Rows first = page(kind, Optional.empty(), session);
    if (csv) {
      session.line(String.join(",", first.columns()));
      forEachRow(kind, first, session, row -> session.line(RecordCsv.line(first.columns(), row)));
    } else {
      try (JsonOut out = JsonOut.array(session.out())) {
        forEachRow(kind, first, session, out::element);
      }
    }
  }

  private static void forEachRow(
      String kind, Rows first, Session session, Consumer<Map<String, Object>> action) {
    Rows rows = first;
    rows.rows().forEach(action);
    while (rows.next().isPresent()) {
      rows = page(kind, rows.next(), session);
      rows.rows().forEach(action);
    }
  }

  private static Rows page(String kind, Optional<String> after, Session session) {
    session.stop().check();
    return session.call(AuditOperations.EXPORT_RECORDS, new Export(kind, after));
  }
}
