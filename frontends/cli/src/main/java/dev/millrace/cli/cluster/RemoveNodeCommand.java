package dev.millrace.cli.cluster;

import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.ClusterAdmin.Removal;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import java.util.Map;
import java.util.Optional;

/// Takes a node out of its cluster.
public final class RemoveNodeCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag(
            "Remove a node that is permanently lost, and rebuild its data from the other nodes",
            "--lost")
        .flag(
            "Remove the node even if it is running or holds the only copy of a file, for example after it is stolen",
            "--force")
        .words(
            "NODE",
            1,
            1,
            "The node's machine name, or its ID from 'millrace nodes'. A prefix of the ID is enough")
        .example("millrace remove 8c11 --lost");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    String name = arguments.word(0);
    if (name.contains("/")) {
      throw new UsageException(
          "'" + Text.printable(name) + "': not a node: to delete files, use 'millrace rm'");
    }
    Member member = session.clusterStatus().named(name);
    Removal unforced = arguments.flag("--lost") ? Removal.LOST : Removal.DRAINED;
    Removal removal = arguments.flag("--force") ? Removal.FORCED : unforced;
    if (removal == Removal.LOST) {
      waitWhileSuspect(member, session);
    }
    session.cluster().remove(member.id(), removal);
    session.printResult(
        Map.of("removed", member.id().toString()), "removed node " + member.id().brief());
    if (removal != Removal.DRAINED && member.has(Role.GATEWAY)) {
      session.printNotice(
          "node %s: it still holds the master key: if it was stolen, run 'millrace key rotate --end-credentials'"
              .formatted(member.id().brief()));
    }
  }

  /// Waits while the node is *suspect*, which means that it has recently stopped responding. Within
  /// a few seconds, it is either marked as lost or responds again.
  private static void waitWhileSuspect(Member member, Session session) {
    ClusterWait.until(
        session,
        status ->
            status.named(member.id().toString()).liveness() == Liveness.SUSPECT
                ? Optional.of("node " + member.id().brief() + " to be marked as lost")
                : Optional.empty());
  }
}
