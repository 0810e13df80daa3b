package dev.millrace.cli.cluster;

import dev.millrace.base.ErrorCode;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.NodeAccess.CatalogReport;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import java.time.Instant;
import java.util.Optional;

/// `millrace catalog` restores a lost catalog (the metadata database) from its saved copies,
/// rebuilds it from the stored data, or undoes either. It works directly on a node's data
/// directory, so the node must be stopped.
public final class CatalogRepairCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "TIME",
            "restore: return to the state at this time, such as 2026-11-21T08:30:00 or 2026-11-21T07:30:00Z",
            "--to")
        .flag(
            "restore: collect the catalog copies from all nodes in a cluster. Run this on a master while the other nodes are running",
            "--cluster")
        .flag(
            "rebuild: proceed even if the catalog is intact or a copy of it exists. restore --cluster: proceed even if nodes or disks are missing",
            "--force")
        .actions("restore --to --cluster --force", "rebuild --force", "undo [NAME]")
        .words(
            "restore|rebuild|undo [NAME]",
            1,
            2,
            "'restore' recovers the catalog from the copies saved on the data disks. 'rebuild' reconstructs it from the stored chunks, which loses small files and the record of deletions. 'undo' returns to the most recently replaced catalog, or to the one in the folder NAME (catalog.replaced-…)");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    String action = arguments.action();
    Optional<Instant> upTo = arguments.time("--to", session);
    boolean cluster = arguments.flag("--cluster");
    boolean force = arguments.flag("--force");
    if (action.equals("restore") && force && !cluster) {
      throw new UsageException(
          "--force works only with rebuild and with restore --cluster: remove the option");
    }
    NodeAccess access = session.access();
    show(
        session,
        switch (action) {
          case "restore" ->
              cluster
                  ? access.restoreCluster(session.home(), upTo, force, session.lockTimeout())
                  : access.restoreCatalog(session.home(), upTo, session.lockTimeout());
          case "rebuild" -> access.rebuildCatalog(session.home(), force, session.lockTimeout());
          default ->
              access.undoCatalog(session.home(), arguments.optionalWord(1), session.lockTimeout());
        });
  }

  private static void show(Session session, CatalogReport report) {
    if (session.json()) {
      JsonFields fields = new JsonFields();
      report.figures().forEach(it -> fields.with(it.name().replace(' ', '_'), it.value()));
      fields.with("notes", report.notes());
      fields.with("failures", report.failures());
      session.printJson(fields);
    } else {
      report.figures().forEach(it -> session.line(Printable.of(it.name()) + ": " + it.value()));
      report.notes().forEach(note -> session.line(Printable.of(note)));
    }
    report.failures().forEach(why -> session.report(ErrorCode.CORRUPT_CATALOG, why));
  }
}
