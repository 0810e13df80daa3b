package dev.millrace.console.overview;

import dev.millrace.client.operation.HealthOperations.Health;
import dev.millrace.client.operation.HealthOperations.Protection;
import dev.millrace.console.admin.Machine;
import dev.millrace.console.live.StoreState;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Redundancy;
import java.util.List;
import java.util.Optional;

/// The headline of the console's Overview page, which says whether the files are safe. It calls
/// them safe only if they would survive the loss of a machine.
///
/// The advice depends on the viewer. Only an administrator's `StoreState` includes the machines and
/// the ledger (the counts of files that lack copies), so their absence means that the viewer is an
/// ordinary user.
///
/// @param tone the style of the headline: `ok`, `plain`, `warn` or `bad`
/// @param sentence the emphasised start of the headline, such as "Your files can be read,"
/// @param rest the remainder, such as "but some copies are missing."; may be empty
/// @param detail an explanation that accompanies the headline
public record DataSafetyStatus(String tone, String sentence, String rest, String detail) {
  private static final int MAX_LISTED_BUCKETS = 3;

  /// Chooses the headline for the worst problem that the viewer can see.
  public static DataSafetyStatus of(StoreState state) {
    Health health = state.health();
    if (state.cluster().isPresent()) {
      return ofCluster(state, state.cluster().get());
    }
    // There is no cluster status, so this is a standalone node or the viewer is an ordinary user.
    if (state.machines().stream().mapToLong(Machine::damagedChunks).sum() > 0) {
      return new DataSafetyStatus(
          "bad",
          "Some stored data is damaged,",
          "and there is no second copy.",
          "Undamaged files can still be read.");
    }
    Optional<Redundancy> copies = state.ledger().map(LedgerReport::redundancy);
    if (copies.isPresent() && copies.get().lost() > 0) {
      return new DataSafetyStatus(
          "bad",
          "Some files can’t be read.",
          "",
          versionsHavePhrase(copies.get().lost()) + " no complete copy on the available disks.");
    }
    // An ordinary user has neither the machines nor the ledger, so the checks above can't detect
    // anything. All that is known is that copies may be missing.
    if (!health.healthy() && !health.copiesComplete() && state.machines().isEmpty()) {
      return new DataSafetyStatus(
          "warn",
          "Millrace needs an administrator.",
          "Your files may be at risk.",
          "A machine or a disk needs attention, or copies are missing or still being counted. If this persists, contact your administrator.");
    }
    return whenNoCopiesMissing(state, health.healthy());
  }

  public String icon() {
    return switch (tone) {
      case "ok" -> "check";
      case "warn" -> "warning";
      case "bad" -> "error";
      default -> "info";
    };
  }

  private static DataSafetyStatus ofCluster(StoreState state, ClusterStatus cluster) {
    Redundancy copies = cluster.redundancy();
    String repair = copies.repairing().active() > 0 ? " Millrace is making new copies." : "";
    if (copies.lost() > 0) {
      return new DataSafetyStatus(
          "bad",
          "Some files can’t be read.",
          "",
          versionsHavePhrase(copies.lost()) + " no complete copy on the machines that are online.");
    }
    if (copies.atRisk() > 0) {
      return new DataSafetyStatus(
          "warn",
          "Some files are at risk.",
          "One more failure would lose them.",
          versionsHavePhrase(copies.atRisk()) + " no redundancy left." + repair);
    }
    if (copies.counting()) {
      return new DataSafetyStatus(
          "plain",
          "Checking file copies…",
          "",
          "The status will appear once all machines have reported.");
    }
    if (copies.belowTarget() > 0) {
      return new DataSafetyStatus(
          "warn",
          "Your files can be read,",
          "but some copies are missing.",
          versionsHavePhrase(copies.belowTarget()) + " fewer copies than configured." + repair);
    }
    return whenNoCopiesMissing(state, cluster.healthy());
  }

  /// Returns the headline for a store in which every file has all the copies that its bucket
  /// requires. A store with fewer than two failure domains (machines, racks or zones) is described
  /// as being on one machine.
  ///
  /// @param healthy false if something other than missing copies needs attention
  private static DataSafetyStatus whenNoCopiesMissing(StoreState state, boolean healthy) {
    if (state.backup().has(Protection.NOT_PROTECTED)) {
      return new DataSafetyStatus(
          healthy ? "warn" : "bad",
          state.health().domains() < 2
              ? "Your files are not protected."
              : "Some files are not protected.",
          state.health().domains() < 2
              ? "They are on one machine, with one copy of each."
              : "Their storage policy keeps only one copy.",
          "If the disk fails, " + diskFailureConsequence(state));
    }
    if (state.health().domains() < 2) {
      return new DataSafetyStatus(
          healthy && !state.backup().onStoreDisk() ? "plain" : "warn",
          "Your files are on one machine,",
          healthy ? "with one copy of each." : "and it needs attention.",
          "No damage has been detected. If the disk fails, " + diskFailureConsequence(state));
    }
    List<String> single = state.singleCopyBuckets();
    if (!single.isEmpty()) {
      String names =
          String.join(", ", single.subList(0, Math.min(MAX_LISTED_BUCKETS, single.size())));
      return new DataSafetyStatus(
          "plain",
          "No copies are missing,",
          "but some files have only one.",
          "The storage policy keeps a single copy in %s%s. All other files can survive the loss of a machine."
              .formatted(names, single.size() > MAX_LISTED_BUCKETS ? " and more" : ""));
    }
    return new DataSafetyStatus(
        "ok",
        healthy ? "Your files are safe." : "Your files are safe,",
        healthy ? "" : "but something needs attention.",
        "Every file is fully replicated and can survive the loss of a machine.");
  }

  /// Completes the sentence “If the disk fails, …”, depending on whether there is a backup and
  /// where it is. A viewer who has the ledger is an administrator, and is told what to do.
  private static String diskFailureConsequence(StoreState state) {
    if (state.backup().onStoreDisk()) {
      return "the files will be lost, because the backup is on the same disk. "
          + (state.ledger().isPresent() ? "Back up to another disk." : "Ask your administrator.");
    }
    // `backupMillis` is present if there is any backup, and `separateMillis` only if a backup is
    // known to be on another disk than the store.
    if (state.backupMillis().isPresent() && state.backup().separateMillis().isEmpty()) {
      return "the files can be restored only if the backup is on another disk, which Millrace hasn’t been able to confirm.";
    }
    if (state.backupMillis().isPresent()) {
      return "you can restore the files from the last backup, but later changes will be lost.";
    }
    return state.ledger().isPresent()
        ? "the files will be lost. Set up a backup or add a second machine."
        : "the files will be lost, because Millrace has no backup. Ask your administrator.";
  }

  private static String versionsHavePhrase(long count) {
    return count == 1 ? "1 file version has" : count + " file versions have";
  }
}
