package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cluster.duty.DutyHealth;
import dev.millrace.cluster.duty.NodeDuties;
import dev.millrace.cluster.member.ClockProblems;
import dev.millrace.home.StartVariables;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Problem;
import dev.millrace.monitoring.FeatureAlerts;
import dev.millrace.monitoring.backup.BackupHealth;
import dev.millrace.monitoring.events.EventHealth;
import dev.millrace.monitoring.watchers.WatcherHealth;
import dev.millrace.net.Catalog;
import dev.millrace.records.Records;
import dev.millrace.rights.accounts.DefaultKeyHealth;
import dev.millrace.rights.volunteers.UnverifiedResultSearch;
import dev.millrace.rules.RuleRecords;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Collects the problems and alerts that concern neither disks nor nodes, such as those of backups,
/// rules and the clock. It is used by a standalone node and by a cluster's leader. Thread-safe.
///
/// @param unverifiedResults finds the files that contain unverified output from a suspended
///   volunteer PC
/// @param duties returns the background task states of all nodes, without blocking
/// @param peakMillis returns the latest timestamp that any catalog entry has had
record StoreHealth(
    Catalog catalog,
    MasterKeys keys,
    UnverifiedResultSearch unverifiedResults,
    Supplier<List<NodeDuties>> duties,
    LongSupplier peakMillis,
    Clock clock) {

  List<Problem> problems() {
    return Stream.concat(unverifiedResults.problems().stream(), otherProblems()).toList();
  }

  /// Returns the ledger (the report on missing copies) with this class's problems added.
  ///
  /// @param current whether to wait until the search for unverified volunteer output has finished
  LedgerReport addTo(LedgerReport ledger, boolean current) {
    LedgerReport report = unverifiedResults.addTo(ledger, current);
    return new LedgerReport(
        report.redundancy(), Stream.concat(report.problems().stream(), otherProblems()).toList());
  }

  private Stream<Problem> otherProblems() {
    var defaultKey = new DefaultKeyHealth(new Records(catalog), keys, StartVariables.DEFAULT_KEY);
    return Stream.of(
            new DutyHealth(duties.get()).problems(),
            read("the clock", () -> ClockProblems.ofClockJumps(clock, peakMillis.getAsLong())),
            read("backups", new BackupHealth(catalog, clock)::problems),
            read("the root key", defaultKey::problems),
            read("events", new EventHealth(catalog)::problems),
            read("watchers", new WatcherHealth(new Records(catalog), clock)::problems),
            read("rules", new RuleRecords(new Records(catalog))::problems))
        .flatMap(List::stream);
  }

  /// Reads one source of problems, and reports a non-retryable failure as a problem too. One
  /// unreadable record must not hide all other problems or fail the health probes.
  private static List<Problem> read(String what, Supplier<List<Problem>> problems) {
    try {
      return problems.get();
    } catch (MillraceException e) {
      if (e.code().kind() == ErrorCode.Kind.RETRYABLE) {
        throw e;
      }
      return List.of(
          new Problem(
              "the state of " + what + " is unknown: " + e.getMessage(),
              "run 'millrace scrub', which verifies the catalog, and see the node's log",
              false));
    }
  }

  /// Returns a function that computes all active alerts from the alerts that were already sent. It
  /// adds the store's alerts to those about disks and nodes.
  ///
  /// @param diskAndNodeAlerts computes the active disk and node alerts, given the alerts that were
  ///   already sent. It must call [#problems] or [#addTo], because those calls drive the search for
  ///   unverified volunteer output
  UnaryOperator<Map<String, String>> alerts(
      Supplier<Optional<String>> consoleUrl, UnaryOperator<Map<String, String>> diskAndNodeAlerts) {
    return FeatureAlerts.addedTo(
        catalog,
        consoleUrl,
        sentAlerts -> {
          Map<String, String> alerts = new TreeMap<>(diskAndNodeAlerts.apply(sentAlerts));
          alerts.putAll(new DutyHealth(duties.get()).alerts(sentAlerts));
          alerts.putAll(new WatcherHealth(new Records(catalog), clock).alerts(sentAlerts));
          return new BackupHealth(catalog, clock)
              .addTo(unverifiedResults.addTo(alerts, sentAlerts));
        });
  }
}
