package dev.millrace.cluster.duty;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Problem;
import dev.millrace.net.ClusterView;
import dev.millrace.net.Registration;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.duty.Duty;
import dev.millrace.net.duty.DutyState;
import dev.millrace.net.peer.Peers;
import dev.millrace.net.peer.Procedures;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;

/// Collects the status of background tasks (duties) from the members of a cluster. Thread-safe.
public final class ClusterDuties {
  private static final Procedure<Done, Bytes> STATES =
      new Procedure<>(Service.API, "duties", Codec.NOTHING, Codec.BYTES);

  private static final Duration RESPONSE_WITHIN = Duration.ofSeconds(3);
  private static final int CALLS_AT_ONCE = 64;

  /// `health` shows a reminder about a live node that has failed to respond this many times in a
  /// row.
  static final int MISSED_RESPONSES = 6;

  private record LastReport(NodeDuties duties, int missed) {}

  private final ClusterView view;
  private final Peers peers;

  /// The last response from each member. A member that restarts or changes state becomes a
  /// different key, which discards its entry.
  private final Map<Member, LastReport> reports = new ConcurrentHashMap<>();

  public ClusterDuties(ClusterView view, Peers peers) {
    this.view = view;
    this.peers = peers;
  }

  /// Lets masters and gateways request the status of this node's background tasks.
  public static Registration serve(Procedures procedures, Duties duties) {
    return procedures.serve(
        STATES, (_, _) -> Bytes.copyOf(DutyState.write(duties.states()).getBytes(UTF_8)));
  }

  /// Queries all members, and waits for their responses. It needs no leader.
  public List<NodeDuties> askAll() {
    return view.map().members().stream()
        .gather(Gatherers.mapConcurrent(CALLS_AT_ONCE, this::ask))
        .toList();
  }

  private NodeDuties ask(Member member) {
    if (member.liveness() == Liveness.LOST) {
      return NodeDuties.unknown(member.id(), "the node is lost");
    }
    try {
      Bytes response = peers.call(member.id(), STATES, Done.DONE, RESPONSE_WITHIN);
      return NodeDuties.known(member.id(), DutyState.read(new String(response.toArray(), UTF_8)));
    } catch (MillraceException e) {
      return NodeDuties.unknown(member.id(), "the node is not responding (" + e.getMessage() + ")");
    }
  }

  /// Starts the leader's background task that keeps [#lastKnownStates] up to date.
  public Registration start(Duties duties) {
    return duties.startEach(Duty.DUTY_REPORTS, this::polls);
  }

  Map<String, Runnable> polls() {
    List<Member> members = view.map().members();
    reports.keySet().retainAll(members);
    Map<String, Runnable> polls = new HashMap<>();
    for (Member member : members) {
      if (member.liveness() == Liveness.OPEN) {
        polls.put("node " + member.id(), () -> poll(member));
      }
    }
    return polls;
  }

  /// Polls one member. If it doesn't respond, its last known states are kept, so that a failing
  /// task is still reported.
  private void poll(Member member) {
    NodeDuties response = ask(member);
    LastReport before = lastResponseOf(member);
    reports.put(
        member,
        response.unknown().isEmpty()
            ? new LastReport(response, 0)
            : new LastReport(
                new NodeDuties(member.id(), before.duties.states(), response.unknown()),
                before.missed + 1));
  }

  private LastReport lastResponseOf(Member member) {
    return reports.getOrDefault(
        member, new LastReport(NodeDuties.unknown(member.id(), "the node was not asked yet"), 0));
  }

  /// Returns the other members' last responses, and this node's current states. Does not block.
  public List<NodeDuties> lastKnownStates(Duties localDuties) {
    return view.map().members().stream()
        .map(member ->
            member.id().equals(view.self())
                ? NodeDuties.known(member.id(), localDuties.states())
                : lastResponseOf(member).duties)
        .toList();
  }

  /// Returns a reminder for each live node whose task status is unknown. Nodes that aren't live are
  /// left out, because `health` reports them anyway.
  public List<Problem> reminders() {
    List<Problem> reminders = new ArrayList<>();
    for (Member member : view.map().members()) {
      if (lastResponseOf(member).missed >= MISSED_RESPONSES) {
        reminders.add(
            new Problem(
                "the status of background tasks on node " + member.id().brief() + " is unknown",
                "see 'millrace duties'",
                true));
      }
    }
    return reminders;
  }
}
