package dev.millrace.cli.process;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Supervision;
import dev.millrace.cli.command.Supervision.LocalNode;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.model.cluster.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `millrace local`, which runs a whole cluster on this machine.
public final class LocalCommand implements Command {
  private static final int MAX_NODES = 32;
  private static final int DEFAULT_MASTERS = 3;
  private static final int MAX_MASTERS = 5;

  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "COUNT",
            "Number of machines (failure domains) to simulate, each with its own monitor (default: one per node)",
            "--machines")
        .value(
            "COUNT",
            "Number of masters: 1, 3 or 5 (default: 3, or 1 if there are fewer than three nodes)",
            "--masters");
    MonitorCommand.defineShared(syntax)
        .words(
            "N",
            1,
            1,
            "The number of nodes. Their data is kept in local/1 to local/N inside the data directory")
        .example("millrace local 3")
        .example("millrace local 6 --machines 3 --set cluster.repair-after=10");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    int nodes = ValueParser.count("nodes", arguments.word(0), MAX_NODES);
    int machines = arguments.count("--machines", nodes).orElse(nodes);
    int masters =
        arguments
            .count("--masters", Math.min(nodes, MAX_MASTERS))
            .orElse(nodes < DEFAULT_MASTERS ? 1 : DEFAULT_MASTERS);
    if (masters % 2 == 0) {
      throw new UsageException(
          "--masters %s: this tolerates no more failures than %s: use 1, 3 or 5"
              .formatted(masters, masters - 1));
    }
    var request =
        new Supervision.LocalRequest(
            session.home(),
            nodes,
            machines,
            masters,
            MonitorCommand.restartsProcesses(arguments),
            UpCommand.keyValuePairs(arguments, "--set", "setting"));
    session
        .access()
        .supervision()
        .local(request, session.terminal(), session::printNotice, ready -> show(ready, session));
  }

  private static void show(List<LocalNode> nodes, Session session) {
    if (session.json()) {
      session.printJson(Map.of("nodes", nodes.stream().map(LocalCommand::jsonFields).toList()));
    } else {
      Table table = new Table("NODE", ">PID", "MACHINE", "ROLES", "URL", "HOME");
      for (LocalNode node : nodes) {
        table.row(
            node.member().id().brief(),
            node.pid(),
            node.member().machine(),
            String.join(",", Role.names(node.member().roles())),
            node.api(),
            node.home());
      }
      table.print(session.out());
      firstRunLink(nodes.getFirst(), session).ifPresent(session::printNotice);
      session.line("ready");
    }
    session.flush();
  }

  /// Returns the link for creating the first administrator, if one is needed. The nodes print it
  /// too, but only to their logs.
  private static Optional<String> firstRunLink(LocalNode node, Session session) {
    return session
        .tryCall(AccountOperations.SETUP_CODE, Operation.NONE)
        .flatMap(it -> it.code())
        .map(code -> "create the first administrator at " + node.api() + "/first-run?code=" + code);
  }

  private static JsonFields jsonFields(LocalNode node) {
    return new JsonFields()
        .with("id", node.member().id().toString())
        .with("pid", node.pid())
        .with("machine", node.member().machine())
        .with("roles", Role.names(node.member().roles()))
        .with("api", node.api().toString())
        .with("home", node.home().toString());
  }
}
