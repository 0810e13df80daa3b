package dev.millrace.cli.cluster;

import dev.millrace.base.Limits;
import dev.millrace.cli.buckets.PolicyWords;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.ClusterShapes;
import dev.millrace.cli.show.ClusterText;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.StandardOutput;
import dev.millrace.model.Bucket;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.PolicyAdvice;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.MachineNames;
import dev.millrace.model.cluster.Problem;
import dev.millrace.model.cluster.Redundancy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Shows the redundancy ledger and what needs a person. It fails unless all is well.
public final class HealthCommand implements Command {
  @Override
  public void define(Syntax syntax) {}

  @Override
  public void run(Arguments arguments, Session session) {
    Optional<ClusterStatus> cluster = session.cluster().status();
    List<Problem> problems =
        cluster.map(ClusterStatus::problems).orElseGet(() -> ofOneMachine(session));
    boolean healthy =
        cluster
            .map(ClusterStatus::healthy)
            .orElseGet(() -> problems.stream().allMatch(Problem::reminder));
    if (!healthy) {
      session.status(ExitStatus.FAILED);
    }
    Optional<Redundancy> ledger = cluster.map(ClusterStatus::redundancy);
    if (session.json()) {
      var fields =
          ClusterShapes.health(healthy, ledger.orElseGet(() -> countOneMachine(session)), problems);
      if (cluster.isEmpty()
          && session.millrace().admin().nodes().stream()
              .anyMatch(node -> node.damagedChunks() > 0)) {
        fields.put("lost", null); // Which versions have the damaged chunks is not known.
      }
      JsonOut.object(session.out(), fields);
      return;
    }
    StandardOutput out = session.out();
    ledger.ifPresent(counted -> out.line(ClusterText.redundancy(counted)));
    ledger
        .map(Redundancy::countedMillis)
        .filter(millis -> millis > 0)
        .ifPresent(millis ->
            out.line(
                "counted: " + Printable.time(millis, session.terminal().surroundings().zone())));
    cluster.ifPresent(status -> policies(session, (int) status.domains()));
    MachineNames names = MachineNames.of(cluster.map(ClusterStatus::members).orElse(List.of()));
    for (Problem problem : problems) {
      out.line(
          (problem.reminder() ? "reminder: " : "problem: ")
              + Printable.of(names.addTo(problem.what())));
      out.line("  " + Printable.of(problem.remedy()));
    }
    out.line(healthy ? "healthy" : "not healthy");
  }

  /// Says what the erasure codes in use cost and survive, or suggests one.
  private static void policies(Session session, int machines) {
    List<StoragePolicy> used =
        PolicyWords.striped(session).stream().map(Bucket::policy).distinct().toList();
    used.forEach(policy -> session.out().line("policy: " + PolicyWords.describe(policy)));
    if (used.isEmpty()) {
      PolicyAdvice.suggestion(machines).ifPresent(text -> session.out().line("policy: " + text));
    }
  }

  /// A home by itself keeps no ledger, so this lists its versions. It repairs nothing.
  private static Redundancy countOneMachine(Session session) {
    var files = session.millrace().files();
    long versions = 0;
    for (Bucket bucket : files.buckets()) {
      Optional<ListRequest.Cursor> after = Optional.empty();
      do {
        session.stop().check();
        ListPage page =
            files.list(new ListRequest(bucket.name(), "", "", true, after, Limits.PAGE_ENTRIES));
        versions += page.entries().stream().filter(entry -> !entry.deleteMarker()).count();
        after = page.next();
      } while (after.isPresent());
    }
    return new Redundancy(
        versions, 0, 0, 0, false, 0, new Redundancy.Repairing(0, 0, 0, Duration.ZERO));
  }

  private static List<Problem> ofOneMachine(Session session) {
    List<Problem> problems = new ArrayList<>();
    for (NodeInfo node : session.millrace().admin().nodes()) {
      if (node.damagedChunks() > 0) {
        problems.add(
            new Problem(
                "this node has " + Printable.count(node.damagedChunks(), "damaged chunk"),
                "run 'millrace scrub' to see where, and store those files again",
                false));
      }
      for (DiskInfo disk : node.disks()) {
        if (!disk.writable() || disk.freeBytes() <= disk.headRoomBytes()) {
          problems.add(
              new Problem(
                  "disk " + disk.path() + " takes no writes",
                  "check the disk, make room, or run 'millrace disks add PATH'",
                  false));
        }
      }
    }
    problems.add(
        new Problem(
            "this home is on one machine, and keeps one copy of each file",
            "keep another copy elsewhere, or start a cluster with 'millrace up --cluster'",
            true));
    return problems;
  }
}
