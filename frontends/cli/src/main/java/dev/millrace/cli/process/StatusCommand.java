package dev.millrace.cli.process;

import dev.millrace.base.MillraceException;
import dev.millrace.cli.cluster.HealthCommand;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Supervision.HomeProcess;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.login.Login;
import dev.millrace.client.operation.HealthOperations.Protection;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Liveness;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `millrace status` shows the processes that are running on a data directory (a *home*), and asks
/// the node for the state of its cluster. The command fails if nothing runs there and no remote
/// node responds, or if that request fails. It never opens the store itself.
public final class StatusCommand implements Command {
  @Override
  public void run(Arguments arguments, Session session) {
    Path home = session.home();
    List<HomeProcess> processes =
        session.access().runsNodes() ? session.access().supervision().processes(home) : List.of();
    List<String> lines = new ArrayList<>();
    processes.forEach(process -> lines.addAll(describe(process)));
    boolean client = isClient(home) || !session.access().runsNodes();
    boolean running = !processes.isEmpty();
    // Ask for the cluster's state only if something can respond: a remote gateway, a node here that
    // serves an API, or the cluster of `millrace local`.
    if (client
        || processes.stream()
            .anyMatch(one -> one.api().isPresent() || one.command().equals("local"))) {
      try {
        lines.add(
            session
                .cluster()
                .status()
                .map(status -> describe(status, session))
                .orElse("it is responding, and is not part of a cluster"));
        running = true;
      } catch (MillraceException e) {
        session.report(e);
      }
    }
    if (!running) {
      session.status(ExitStatus.FAILED);
    }
    if (processes.isEmpty()) {
      lines.addFirst(
          client
              ? destination(session)
              : nothingRuns(session) + ": start a node with 'millrace up --detach'");
    }
    session.printResult(
        Map.of(
            "home",
            home.toString(),
            "running",
            running,
            "processes",
            processes.stream().map(StatusCommand::toJson).toList()),
        String.join("\n", lines));
  }

  private static String destination(Session session) {
    return Login.find(session.home())
        .map(login ->
            "commands are sent to %s as %s".formatted(login.server(), Printable.of(login.user())))
        .orElseGet(() ->
            session.access().runsNodes()
                ? "commands that use %s are sent to a node in another home"
                    .formatted(Printable.of(session.home().toString()))
                : "not logged in");
  }

  /// Whether the data directory has no node of its own, and only holds a login or the addresses of
  /// gateways. A node's data directory is recognized by a file named `home`, which contains the
  /// node id.
  private static boolean isClient(Path home) {
    return Files.exists(home.resolve(Login.FILE))
        || (Files.exists(home.resolve("gateways")) && !Files.exists(home.resolve("home")));
  }

  static String nothingRuns(Session session) {
    return "nothing is running on " + Printable.of(session.home().toString());
  }

  private static List<String> describe(HomeProcess process) {
    return List.of(
        (process.command().equals("up") ? "the node" : "'millrace " + process.command() + "'")
            + " runs as process "
            + process.pid()
            + process.unit().map(unit -> " of the service " + unit).orElse("")
            + process.api().map(api -> " and listens on " + api).orElse("")
            + process.s3().map(url -> "\n  S3: " + url).orElse(""),
        "  log: " + Printable.of(process.log().toString()));
  }

  private static String describe(ClusterStatus status, Session session) {
    // A node is "open" if it has a session with the leader and is responding.
    long liveNodes =
        status.members().stream().filter(member -> member.liveness() == Liveness.OPEN).count();
    boolean unprotected =
        HealthCommand.protection(session).equals(Optional.of(Protection.NOT_PROTECTED));
    return "its cluster is %s, with %s of %s open"
        .formatted(
            HealthCommand.verdict(status.healthy(), unprotected)
                + (status.healthy() && !unprotected ? "" : " (see 'millrace health')"),
            liveNodes,
            Printable.count(status.nodes().size(), "node"));
  }

  private static JsonFields toJson(HomeProcess process) {
    return new JsonFields()
        .with("command", process.command())
        .with("pid", process.pid())
        .with("api", process.api())
        .with("s3", process.s3())
        .with("unit", process.unit())
        .with("log", process.log().toString());
  }
}
