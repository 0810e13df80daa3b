package dev.millrace.cli.files;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.WatcherOperations;
import dev.millrace.client.operation.WatcherOperations.Watcher;
import dev.millrace.client.operation.WatcherOperations.WatcherId;
import java.util.List;
import java.util.Map;

/// Lists the `sync --watch` and `workflow --watch` commands that have checked in, or removes a
/// retired one.
public final class WatchersCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .actions("ls", "rm ID")
        .actionWords("Removing a watcher doesn't stop it or delete any files")
        .example("millrace watchers")
        .example("millrace watchers rm 3f9a61c07b52");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    if (arguments.action().equals("rm")) {
      String id = arguments.word(1);
      session.call(WatcherOperations.REMOVE_WATCHER, new WatcherId(id));
      session.printResult(
          Map.of("removed", id), "removed watcher " + id + "; it reappears if it checks in again");
    } else {
      list(session);
    }
  }

  private static void list(Session session) {
    List<Watcher> watchers = session.call(WatcherOperations.LIST_WATCHERS).watchers();
    session.list(
        watchers,
        new Table(
            "ID",
            "STATE",
            "PC",
            "FOLDER",
            "TARGET",
            "OWNER",
            "LAST CHECK-IN",
            "LAST SCAN",
            "LAST UPLOAD",
            "OLDEST WAITING"),
        it ->
            List.of(
                it.id(),
                Printable.word(it.state()),
                it.host(),
                it.folder(),
                it.bucket() + "/" + it.prefix(),
                it.owner(),
                session.time(it.lastSeenMillis()),
                it.lastScanMillis().map(session::time).orElse("-"),
                it.lastUploadMillis().map(session::time).orElse("-"),
                it.waitingFile().orElse("-")
                    + it.waitingSinceMillis().map(at -> " since " + session.time(at)).orElse("")));
    if (!session.json()) {
      for (Watcher watcher : watchers) {
        watcher.problems().forEach(it -> session.line(watcher.id() + ": " + Printable.of(it)));
      }
    }
  }
}
