package dev.millrace.rules;

import dev.millrace.base.IdSource;
import dev.millrace.base.Limits;
import dev.millrace.base.Text;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Sha256;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.SourceRecords;
import dev.millrace.model.cluster.Problem;
import dev.millrace.records.Kind;
import dev.millrace.records.Records;
import dev.millrace.records.Row;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lets other services use the catalog records of rules. A rule is an automation that runs a
/// program on the files in a folder, and works in repeated *steps*. Alerts use this class to find
/// failing rules, retention uses it to find the files that rules need, and erasure uses it to
/// remove the traces of erased files. Thread-safe.
public record RuleRecords(Records records) {
  /// The number of a rule's failed files that get an alert of their own. Any others share one
  /// alert.
  private static final int MAX_FILE_ALERTS = 5;

  public static List<Kind<?>> kinds() {
    return List.of(
        StoredRule.KIND,
        RuleProgress.KIND,
        TrackedFileStore.FILES,
        TrackedFileStore.BY_STATE,
        TrackedFileStore.BY_COMPANION,
        RuleAdmin.DEFINITIONS_LOCK,
        SummaryWriter.KIND);
  }

  /// A rule that couldn't work in its last step because of an error. A paused rule doesn't count,
  /// and neither does one that is only waiting for an unresponsive node (an *outage*).
  ///
  /// @param outcomes a counter that increases as the rule processes files
  public record BlockedRule(
      String name, String owner, KeyScope input, KeyScope output, String reason, long outcomes) {}

  public List<Problem> problems() {
    return blocked().stream().map(rule -> problem(rule.name, rule.reason)).toList();
  }

  public List<BlockedRule> blocked() {
    Map<String, RuleProgress> byRule =
        records.stream(RuleProgress.KIND, "")
            .filter(
                row -> row.value().error().filter(why -> !RuleProgress.isOutage(why)).isPresent())
            .collect(Collectors.toMap(Row::key, Row::value));
    return byRule.isEmpty()
        ? List.of()
        : rules()
            .filter(rule -> !rule.paused())
            .flatMap(rule ->
                Stream.ofNullable(byRule.get(rule.id()))
                    .map(it ->
                        new BlockedRule(
                            rule.name(),
                            rule.owner().name(),
                            rule.scope().input(),
                            rule.scope().output(),
                            it.problem().orElseThrow(),
                            it.outcomes())))
            .toList();
  }

  private static Problem problem(String rule, String why) {
    return new Problem(
        "rule " + rule + " is blocked: " + Text.printable(why, Limits.KEY_BYTES),
        "fix the cause, and the rule will continue automatically while a node is running. To pause it instead, run 'millrace rules pause %s'"
            .formatted(rule),
        /* reminder= */ false);
  }

  /// Returns how much detail the named rule includes when it notifies people of a *finding* (an
  /// analysed recording that needs attention): either only a link, or also what was found. Empty if
  /// the rule sends no such messages, or doesn't exist.
  public Optional<RuleOperations.FindingDetail> findings(String name) {
    return records.get(StoredRule.KIND, name).flatMap(row -> row.value().options().findings());
  }

  /// Returns the texts of the active alerts, by key. The key is `rule/NAME` for a problem with the
  /// rule itself, `rule/NAME/HASH` for a failed file, and `rule/NAME/more` for any further failed
  /// files. A file's error message is omitted, because it may quote the file's content.
  public Map<String, String> alerts() {
    Map<String, String> alerts = new TreeMap<>();
    rules()
        .forEach(rule ->
            records
                .get(RuleProgress.KIND, rule.id())
                .ifPresent(row -> addAlerts(rule, row.value(), alerts)));
    return alerts;
  }

  private void addAlerts(StoredRule rule, RuleProgress progress, Map<String, String> alerts) {
    String key = "rule/" + rule.name();
    String hint = ": see 'millrace rules show " + rule.name() + "'";
    // The rule's own alert says why it is blocked, or else why its summary (an output that covers
    // all its files) couldn't be written. `summaryName` is present if the summary is the result of
    // a query. The alert then only says that it is out of date, without the error message.
    Optional<String> problem =
        progress
            .problem()
            .or(() ->
                records
                    .get(SummaryWriter.KIND, rule.id())
                    .flatMap(row -> row.value().failure())
                    .map(why ->
                        rule.summaryName()
                            .map(name -> name + " is out of date" + hint)
                            .orElse(why)));
    if (problem.isPresent() && !rule.paused()) {
      alerts.put(
          key, "rule " + rule.name() + ": " + Text.printable(problem.get(), Limits.KEY_BYTES));
    }
    // If the rule is set to send only a link for its findings, leave file names out of its failure
    // alerts too.
    boolean includeFileNames =
        !rule.options().findings().equals(Optional.of(RuleOperations.FindingDetail.LINK));
    String prefix = TrackedFileStore.statePrefix(rule.id(), TrackedFile.State.FAILED);
    for (Row<TrackedFile> row :
        records
            .list(TrackedFileStore.BY_STATE, prefix, Optional.empty(), MAX_FILE_ALERTS)
            .entries()) {
      ObjectKey file = row.value().input();
      alerts.put(
          key + "/" + Sha256.of(file.utf8()),
          "rule %s has failed for %s%s"
              .formatted(
                  rule.name(),
                  includeFileNames
                      ? Text.printable(rule.definition().bucket() + "/" + file, Limits.KEY_BYTES)
                      : "a file",
                  hint));
    }
    if (progress.count(TrackedFile.State.FAILED) > MAX_FILE_ALERTS) {
      alerts.put(
          key + "/more",
          "rule " + rule.name() + " has failed for more than " + MAX_FILE_ALERTS + " files" + hint);
    }
  }

  /// Returns the versions of the extra files that rules' commands need, such as shipped scripts.
  /// These must not expire.
  public Stream<VersionId> shippedFiles() {
    return rules()
        .flatMap(rule -> rule.job().stream())
        .flatMap(job -> SourceRecords.furtherFiles(job.program()).stream())
        .flatMap(ref -> ref.version().stream());
  }

  /// Deletes the rules' records about erased files. An input is queued again if one of its
  /// companions (the files that are processed together with it) was erased.
  public void forget(BucketName bucket, Predicate<ObjectKey> erased, IdSource ids) {
    for (StoredRule rule : rules().filter(it -> it.buckets().contains(bucket)).toList()) {
      Records.retry(() -> {
        var trackedFiles = new TrackedFileStore(records, rule, ids);
        // Always mark the summary as out of date, because it can still have a row for an erased
        // file that was moved out of the rule's folder and is no longer tracked.
        //
        // A rule that is recomputing its outputs or scanning its folder stores its position as a
        // file name, which could be that of an erased file. Both therefore start again.
        RuleProgress progress =
            trackedFiles
                .progress()
                .withSummaryOutdated()
                .withRecomputing(
                    trackedFiles.progress().recomputing().map(_ -> Recomputation.Cursor.START));
        // This commit aborts any step in progress. `scanAfter` is present while a scan is due.
        trackedFiles.commit(progress.scanAfter().isPresent() ? progress.rescanning() : progress);
        // Only the rule's input bucket has tracked files.
        if (!rule.definition().bucket().equals(bucket)) {
          return;
        }
        // Go through all tracked files. A transition to an empty value deletes the file's record.
        trackedFiles.apply(
            trackedFiles
                .filesAfter("")
                .filter(file ->
                    erased.test(file.input()) || file.companions().stream().anyMatch(erased))
                .map(file ->
                    new TrackedFileStore.Transition(
                        Optional.of(file),
                        erased.test(file.input())
                            ? Optional.empty()
                            : Optional.of(file.afterChange())))
                .toList());
      });
    }
  }

  private Stream<StoredRule> rules() {
    return records.stream(StoredRule.KIND, "").map(Row::value);
  }
}
