package dev.millrace.console.overview;

import dev.millrace.client.operation.HealthOperations.Health;
import dev.millrace.console.admin.Machine;
import dev.millrace.console.live.StoreState;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.LedgerReport;
import dev.millrace.model.cluster.Redundancy;
import java.util.List;
import java.util.Optional;

/// The answer to "are my files safe?". It calls files safe only when they outlast a machine.
///
/// @param tone `ok`, `plain`, `warn` or `bad`
/// @param rest the second, quieter half of the sentence
public record Safety(String tone, String sentence, String rest, String detail) {
  private static final int NAMED_BUCKETS = 3;

  public static Safety of(StoreState state) {
    Health health = state.health();
    if (state.cluster().isPresent()) {
      return ofCluster(state, state.cluster().get());
    }
    if (state.machines().stream().mapToLong(Machine::damagedChunks).sum() > 0) {
      return new Safety(
          "bad",
          "Some stored bytes are damaged,",
          "and there is no second copy.",
          "Files without damage can still be read.");
    }
    Optional<Redundancy> copies = state.ledger().map(LedgerReport::redundancy);
    if (copies.isPresent() && copies.get().lost() > 0) {
      return new Safety(
          "bad",
          "Some files can’t be read.",
          "",
          versions(copies.get().lost()) + " no complete copy on the disks that are there.");
    }
    if (!health.healthy() && !health.copiesComplete() && state.machines().isEmpty()) {
      return new Safety(
          "warn",
          "Millrace needs an administrator.",
          "Your files may be at risk.",
          "A machine or a disk needs a look, or copies are missing or being counted. If this persists, tell your administrator.");
    }
    return complete(state, health.healthy());
  }

  public String icon() {
    return switch (tone) {
      case "ok" -> "check";
      case "warn" -> "warning";
      case "bad" -> "error";
      default -> "info";
    };
  }

  private static Safety ofCluster(StoreState state, ClusterStatus cluster) {
    Redundancy copies = cluster.redundancy();
    String repair = copies.repairing().active() > 0 ? " Millrace is making new copies." : "";
    if (copies.lost() > 0) {
      return new Safety(
          "bad",
          "Some files can’t be read.",
          "",
          versions(copies.lost()) + " no complete copy on the machines that are on.");
    }
    if (copies.atRisk() > 0) {
      return new Safety(
          "warn",
          "Some files are at risk.",
          "One more failure would lose them.",
          versions(copies.atRisk()) + " no copy to spare." + repair);
    }
    if (copies.counting()) {
      return new Safety(
          "plain",
          "Millrace is counting the copies.",
          "",
          "It can say whether the files are safe when all machines have reported.");
    }
    if (copies.belowTarget() > 0) {
      return new Safety(
          "warn",
          "Your files can be read,",
          "but some lack a copy.",
          versions(copies.belowTarget()) + " fewer copies than planned." + repair);
    }
    return complete(state, cluster.healthy());
  }

  /// Every file has the copies that its bucket asks for.
  private static Safety complete(StoreState state, boolean healthy) {
    if (state.health().domains() < 2) {
      return new Safety(
          healthy && !state.backup().onStoreDisk() ? "plain" : "warn",
          "Your files are on one machine,",
          healthy ? "as one copy each." : "and it needs a look.",
          "No damage is known. If its disk fails, " + afterFailure(state));
    }
    List<String> single = state.singleCopyBuckets();
    if (!single.isEmpty()) {
      String names = String.join(", ", single.subList(0, Math.min(NAMED_BUCKETS, single.size())));
      return new Safety(
          "plain",
          "Your files have their copies,",
          "but some have only one.",
          "One copy is the setting for %s%s. The other files survive the loss of a machine."
              .formatted(names, single.size() > NAMED_BUCKETS ? " and more" : ""));
    }
    return new Safety(
        "ok",
        healthy ? "Your files are safe." : "Your files are safe,",
        healthy ? "" : "but something needs a look.",
        "Every file has all its copies, and survives the loss of a machine.");
  }

  private static String afterFailure(StoreState state) {
    if (state.backup().onStoreDisk()) {
      return "the files are lost, because the backup is on the same disk. "
          + (state.ledger().isPresent() ? "Back up to another disk." : "Ask your administrator.");
    }
    if (state.backupMillis().isPresent() && state.backup().separateMillis().isEmpty()) {
      return "the files can be restored only if the backup is on another disk, which Millrace hasn’t been able to confirm.";
    }
    if (state.backupMillis().isPresent()) {
      return "the files come back from the backup, without the changes since then.";
    }
    return state.ledger().isPresent()
        ? "the files are lost: keep a backup, or add a second machine."
        : "the files are lost, because Millrace has no backup. Ask your administrator.";
  }

  private static String versions(long count) {
    return count == 1 ? "One version of a file has" : count + " versions of files have";
  }
}
