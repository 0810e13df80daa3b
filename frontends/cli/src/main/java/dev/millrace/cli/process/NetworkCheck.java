package dev.millrace.cli.process;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.process.NetworkReport.Measured;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Runs `doctor --network`, which measures the network links between the machines one at a time. In
/// the code and the JSON output, a *line* is the network link from one machine to another.
final class NetworkCheck {
  /// The number of other machines that each machine sends test data to. Two are enough to tell
  /// whether a slow result is caused by the sender's link or by a receiver's.
  private static final int PARTNERS = 2;

  private final Session session;
  private final List<Measured> measurements = new ArrayList<>();
  private final List<String> unmeasured = new ArrayList<>();

  NetworkCheck(Session session) {
    this.session = session;
  }

  void run() {
    List<Member> members = session.cluster().status().map(ClusterStatus::members).orElse(List.of());
    if (members.stream().map(Member::machine).distinct().count() < 2) {
      throw new MillraceException(
          ErrorCode.UNSUPPORTED,
          "network: the store has only one machine, so there is no network link to measure: omit --network");
    }
    List<Member> machines = oneOfEachMachine(members);
    try (Progress progress = session.progress("doctor", false)) {
      // Each machine sends to the next ones in the list, wrapping around at the end. With machines
      // A to D, A sends to B and C, and D sends to A and B.
      for (int i = 0; i < machines.size(); i++) {
        for (int step = 1; step <= PARTNERS && step < machines.size(); step++) {
          progress.update(0, -1, "measuring from " + Printable.of(machines.get(i).machine()));
          measure(machines.get(i), machines.get((i + step) % machines.size()));
        }
      }
    }
    if (!unmeasured.isEmpty()) {
      session.status(ExitStatus.FAILED);
    }
    show(
        new NetworkReport(machines, NetworkReport.storageMachines(members), measurements)
            .findings());
  }

  /// Picks one responding (`OPEN`) node from each machine. A machine that has none is added to
  /// `unmeasured`.
  private List<Member> oneOfEachMachine(List<Member> members) {
    Map<String, Member> responding = new TreeMap<>();
    members.stream()
        .filter(it -> it.liveness() == Liveness.OPEN)
        .forEach(it -> responding.putIfAbsent(it.machine(), it));
    members.stream()
        .filter(it -> !responding.containsKey(it.machine()))
        .map(it -> NetworkReport.name(it) + " is not responding: see 'millrace nodes'")
        .distinct()
        .forEach(unmeasured::add);
    return List.copyOf(responding.values());
  }

  private void measure(Member from, Member to) {
    var line = new NetworkOperations.Line(from.id().toString(), to.id().toString());
    try {
      measurements.add(new Measured(from, to, session.call(NetworkOperations.MEASURE_LINE, line)));
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.INTERRUPTED) {
        throw e;
      }
      unmeasured.add(
          "from %s to %s: %s"
              .formatted(NetworkReport.name(from), NetworkReport.name(to), e.getMessage()));
    }
  }

  private void show(List<String> findings) {
    if (session.json()) {
      session.printJson(
          new JsonFields()
              .with("lines", measurements.stream().map(NetworkCheck::fields).toList())
              .with("findings", findings)
              .with("unmeasured", unmeasured));
      return;
    }
    Table table = new Table("FROM", "TO", ">RATE", ">ROUND TRIP");
    for (Measured line : measurements) {
      table.row(
          line.from().machine(),
          line.to().machine(),
          NetworkReport.formatMegabits(line.rate()),
          NetworkReport.number(line.result().roundTripMicros() / 1e3) + " ms");
    }
    table.print(session.out());
    findings.forEach(text -> session.line(Printable.of(text)));
    unmeasured.forEach(text -> session.line("not measured: " + Printable.of(text)));
  }

  private static JsonFields fields(Measured line) {
    return new JsonFields()
        .with("from", line.from().machine())
        .with("to", line.to().machine())
        .with("bytes_per_second", line.rate())
        .with("round_trip_micros", line.result().roundTripMicros());
  }
}
