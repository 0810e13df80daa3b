package dev.millrace.cli.backup;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.BackupReader;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Timestamps;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.BackupOperations;
import dev.millrace.client.operation.BackupOperations.AddTarget;
import dev.millrace.client.operation.BackupOperations.AddedTarget;
import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupInterval;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.BackupSchedule;
import dev.millrace.client.operation.BackupOperations.BackupStatus;
import dev.millrace.client.operation.BackupOperations.BackupTask;
import dev.millrace.client.operation.BackupOperations.OfBackupTask;
import dev.millrace.client.operation.BackupOperations.OfDisk;
import dev.millrace.client.operation.BackupOperations.OfTarget;
import dev.millrace.client.operation.BackupOperations.PausedStore;
import dev.millrace.client.operation.BackupOperations.ResumeStore;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.client.operation.BackupOperations.StartBackupTask;
import dev.millrace.client.operation.BackupOperations.TargetStatus;
import dev.millrace.client.operation.Operation;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements the actions of `millrace backup` ([BackupCommand]), one method per action. A *target*
/// is a folder or S3 location that holds backups, and each backup in it is a *snapshot*. Several
/// removable *disks* can take turns at one target's path, in a rotation.
///
/// Most actions run in the store, but this process lists and downloads a snapshot's files itself.
/// Backups are encrypted, and the store knows the key. If the user supplies the target's *recovery
/// key* instead, most actions that only read work without the store.
///
/// The command line is `millrace backup ACTION TARGET …`, so `arguments.word(0)` is the action and
/// `word(1)` is usually the target.
final class BackupActions {
  private final Arguments arguments;
  private final Session session;

  BackupActions(Arguments arguments, Session session) {
    this.arguments = arguments;
    this.session = session;
  }

  BackupStatus status() {
    return store().call(BackupOperations.STATUS, Operation.NONE);
  }

  private Millrace store() {
    requireStore();
    return session.millrace();
  }

  /// Fails if the data directory (home) neither contains a store nor points to a cluster. Opening
  /// such a directory would create a new store in it, which would block a later restore, because a
  /// restore needs an empty directory.
  private void requireStore() {
    if (!Files.exists(session.home().resolve("catalog"))
        && !session.access().leadsToCluster(session.home())) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "home %s: it doesn't contain a store: set up backups with 'millrace backup init TARGET', or read an existing backup by specifying TARGET and %s"
              .formatted(session.home(), TargetArguments.KEY_OPTION));
    }
  }

  private boolean hasRecoveryKey() {
    return arguments.flag(TargetArguments.KEY_OPTION);
  }

  private String targetArgument() {
    if (arguments.words().size() < 2) {
      throw new UsageException("each target has its own recovery key: specify the target");
    }
    return TargetArguments.address(arguments.word(1), session);
  }

  /// Returns the target on the command line, or else all of the store's targets. With a recovery
  /// key, the target must be specified.
  private List<String> targets() {
    List<String> targets =
        arguments.words().size() > 1 || hasRecoveryKey()
            ? List.of(targetArgument())
            : status().targets().stream().map(TargetStatus::target).toList();
    if (targets.isEmpty()) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "backup: there is no target: add one with 'millrace backup init TARGET'");
    }
    return targets;
  }

  /// Returns a reader that accesses the target from this process. It uses the recovery key if one
  /// was given. Otherwise it fetches the target's encrypted settings from the store.
  BackupReader reader() {
    return hasRecoveryKey()
        ? session
            .access()
            .backup(
                targetArgument(),
                TargetArguments.variables(targetArgument(), arguments.value("--as-of"), session),
                TargetArguments.recoveryKey(session))
        : session
            .access()
            .backup(
                store().call(BackupOperations.SEALED_TARGET, new OfTarget(targetArgument())),
                session.home());
  }

  /// Returns empty instead of false for an absent flag, so that the field is omitted.
  private Optional<Boolean> flagOrEmpty(String flag) {
    return arguments.flag(flag) ? Optional.of(true) : Optional.empty();
  }

  /// Adds a target. With a recovery key, it takes over a target that already contains backups.
  /// `--disk` names one of several disks that are rotated at the target's path.
  void init() {
    var request =
        new AddTarget(
            targetArgument(),
            TargetArguments.variables(targetArgument(), session),
            hasRecoveryKey() ? Optional.of(TargetArguments.recoveryKey(session)) : Optional.empty(),
            arguments.value("--disk"),
            flagOrEmpty("--keep-files"));
    // A takeover needs an existing store. Otherwise, `session.millrace()` may create one.
    AddedTarget added =
        (hasRecoveryKey() ? store() : session.millrace())
            .call(BackupOperations.ADD_TARGET, request);
    session.printResult(
        added,
        Printable.of(added.target())
            + " is ready for backups"
            + added
                .recoveryKey()
                .map(key -> "\n" + BackupText.recoveryKey(key))
                .orElse(
                    request.disk().isPresent() ? ", with the recovery key of its other disks" : "")
            + "\nNext: 'millrace backup run', and 'millrace backup schedule daily'");
    added.warnings().forEach(session::printNotice);
  }

  void replaceKey() {
    AddedTarget changed =
        store().call(BackupOperations.REPLACE_KEY, new OfTarget(targetArgument()));
    session.printResult(
        changed,
        BackupText.recoveryKey(changed.recoveryKey().orElseThrow())
            + "\nNext, run 'millrace backup run' to re-encrypt the target with the new key. Keep the old key until you have done this for each of the target's disks");
  }

  /// Drops the snapshot whose id follows the target on the command line. The word `missing` in
  /// place of an id stands for the snapshots that have disappeared from the target.
  void forget() {
    BackupReport report =
        runTask(
            StartBackupTask.forget(targetArgument(), arguments.word(2), arguments.flag("--force")));
    BackupText.print(
        report,
        "forgot "
            + Printable.count(report.figures().getOrDefault("removedSnapshots", 0L), "snapshot"),
        session);
  }

  void remove() {
    Optional<String> disk = arguments.value("--disk");
    if (disk.isPresent()) {
      var _ = store().call(BackupOperations.REMOVE_DISK, new OfDisk(targetArgument(), disk.get()));
      session.printResult(
          Map.of("removed", targetArgument(), "disk", disk.get()),
          "removed disk '%s' from the rotation; its snapshots were not deleted"
              .formatted(Printable.of(disk.get())));
      return;
    }
    var _ = store().call(BackupOperations.REMOVE_TARGET, new OfTarget(targetArgument()));
    session.printResult(
        Map.of("removed", targetArgument()),
        "this store no longer backs up to %s; its snapshots were not deleted"
            .formatted(Printable.of(targetArgument())));
  }

  /// Returns the id of the snapshot selected by `--snapshot` or `--at`, or empty for the newest.
  ///
  /// @param all lists the target's snapshots
  private Optional<String> selectedSnapshot(Supplier<SnapshotList> all) {
    if (arguments.flag("--at") && arguments.flag("--snapshot")) {
      throw new UsageException("--at and --snapshot can't be combined: use only one of them");
    }
    // The newest snapshot will be used. List them all anyway to show any problems that the store
    // reports, such as snapshots that are missing from the target.
    if (!hasRecoveryKey() && !arguments.flag("--at") && !arguments.flag("--snapshot")) {
      all.get().failures().forEach(session::printNotice);
    }
    if (!arguments.flag("--at")) {
      return arguments.value("--snapshot");
    }
    String text = arguments.value("--at").orElseThrow();
    long millis = Timestamps.parse(text, session.zone()).toEpochMilli();
    SnapshotList found = all.get();
    found.failures().forEach(session::printNotice);
    // Listings show whole seconds, so a time without milliseconds covers its entire second. For
    // example, `--at` 08:30:00 must select a snapshot that was taken at 08:30:00.400.
    Optional<String> id =
        found.snapshots().stream()
            .filter(it -> it.createdMillis() <= (millis % 1000 == 0 ? millis + 999 : millis))
            .max(Comparator.comparingLong(SnapshotSummary::createdMillis))
            .map(SnapshotSummary::id);
    if (id.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_RECORD,
          "--at %s: there is no snapshot that old: run 'millrace backup ls' to see the snapshot times"
              .formatted(Printable.of(text)));
    }
    return id;
  }

  /// Lists the target's snapshots. Without a recovery key, it asks the store first, because only
  /// the store knows whether any snapshots that it created are now missing from the target. If that
  /// fails, for example because the store's nodes can't reach the target, this process reads the
  /// target itself.
  private SnapshotList snapshots(BackupReader reader) {
    if (!hasRecoveryKey()) {
      try {
        return store().call(BackupOperations.SNAPSHOTS, new OfTarget(targetArgument()));
      } catch (MillraceException e) {
        // Throw if the user has interrupted the command, and otherwise fall back to `reader`.
        session.stop().check();
      }
    }
    return reader.snapshots();
  }

  /// Runs `work` in this process, passing it a reader and the selected snapshot's id.
  ///
  /// If the reader comes across new damage, its `percentToVerify` says how much of the backup the
  /// store must verify to find that damage too. This method then prints a warning. Without a
  /// recovery key it also runs that verification, so that the store records the damage.
  private void readFiles(BiConsumer<BackupReader, Optional<String>> work) {
    BackupReader reader = reader();
    try {
      work.accept(reader, selectedSnapshot(() -> snapshots(reader)));
    } finally {
      if (reader.percentToVerify().isPresent() && !session.stop().requested()) {
        session.printNotice(
            "the target is damaged: run 'millrace backup verify' for repair instructions");
        if (!hasRecoveryKey()) {
          var _ =
              runTask(
                  new StartBackupTask(
                      BackupAction.VERIFY,
                      targetArgument(),
                      reader.percentToVerify(),
                      /* keep= */ Optional.empty()));
        }
      }
    }
  }

  /// Restores files from a snapshot. This process writes them to a local path. With `-o mr://…`,
  /// the store restores them into a bucket instead.
  void get() {
    if (!StoreDestination.isStoreOutput(arguments)) {
      var download = new BackupDownload(arguments, session);
      readFiles(download::run);
      return;
    }
    // `--as-of` reads a versioned S3 target as it was at an earlier time.
    if (arguments.value("--as-of").isPresent()) {
      throw new UsageException(
          "--as-of can't restore directly into the store: restore the files to a local folder, then upload it with 'millrace put'");
    }
    String target = targetArgument();
    if (hasRecoveryKey()
        && status().targets().stream().noneMatch(it -> it.target().equals(target))) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_RECORD,
          Printable.of(target)
              + ": it is not a target of this store: restore the files to a local folder, then upload it with 'millrace put'");
    }
    var request =
        StoreDestination.request(
            arguments,
            selectedSnapshot(() -> store().call(BackupOperations.SNAPSHOTS, new OfTarget(target))));
    StoreDestination.print(request, runTask(StartBackupTask.get(target, request)), session);
  }

  /// Lists the files in a snapshot if `BUCKET/PREFIX/` follows the target, and otherwise lists the
  /// snapshots.
  void list() {
    if (arguments.words().size() > 2) {
      var listing = new SnapshotListing(ObjectName.parse(arguments.word(2)), session);
      readFiles(listing::run);
      return;
    }
    if (arguments.flag("--at") || arguments.flag("--snapshot")) {
      throw new UsageException("no bucket was specified: use 'millrace backup ls TARGET BUCKET/'");
    }
    List<SnapshotSummary> all = new ArrayList<>();
    for (String target : targets()) {
      try {
        SnapshotList found =
            hasRecoveryKey()
                ? reader().snapshots()
                : store().call(BackupOperations.SNAPSHOTS, new OfTarget(target));
        all.addAll(found.snapshots());
        BackupText.reportFailures(found.failures(), session);
      } catch (MillraceException e) {
        session.report(e);
      }
    }
    BackupText.printSnapshots(all, session);
  }

  void schedule() {
    var interval =
        ValueParser.constant(ValueParser.WORD, arguments.word(1), BackupInterval.values());
    BackupSchedule set =
        store()
            .call(
                BackupOperations.SCHEDULE, new BackupSchedule(interval, arguments.value("--keep")));
    session.printResult(set, BackupText.schedule(set));
    if (interval != BackupInterval.OFF && !store().remote()) {
      session.printNotice(
          "no node is running: scheduled backups only run while 'millrace up' is running");
    }
  }

  void optOut(boolean optedOut) {
    var declaration = new BackupOperations.BackupOptOut(optedOut);
    var _ = store().call(BackupOperations.OPT_OUT, declaration);
    session.printResult(
        declaration,
        optedOut
            ? "opted out of backups: files with only one copy will be lost if their disk fails; undo this with 'millrace backup opt-in'"
            : "opted in: 'millrace health' reports files that have only one copy and no backup");
  }

  private Optional<Integer> readPercent() {
    return arguments
        .matching(
            "--read",
            "(100|\\d{1,2}) ?%?",
            "it is not a percentage: use a whole number from 0% to 100%")
        .map(text -> Integer.valueOf(text.replaceAll("\\D", "")));
  }

  void verify() {
    int percent = readPercent().orElse(100);
    if (hasRecoveryKey()) {
      BackupReader reader = reader();
      BackupText.printReports(
          BackupAction.VERIFY,
          /* dryRun= */ false,
          Map.of(targetArgument(), withProgress(listener -> reader.verify(percent, listener))),
          session);
    } else {
      onEachTarget(BackupAction.VERIFY);
    }
  }

  /// Runs an action on each selected target. A failure on one target doesn't stop the others.
  void onEachTarget(BackupAction action) {
    Map<String, BackupReport> reports = new LinkedHashMap<>();
    for (String target : targets()) {
      reports.put(
          target,
          runTask(
              new StartBackupTask(
                  action,
                  target,
                  readPercent(),
                  arguments.value("--keep"),
                  flagOrEmpty("--dry-run"),
                  /* forget= */ Optional.empty())));
    }
    BackupText.printReports(action, arguments.flag("--dry-run"), reports, session);
  }

  /// Starts a task in the store, and shows its progress until it ends.
  private BackupReport runTask(StartBackupTask request) {
    requireStore();
    var follower = new TaskFollower(session);
    return withProgress(listener -> follower.run(request, listener));
  }

  private BackupReport withProgress(Function<BackupReader.ProgressListener, BackupReport> work) {
    try (Progress progress =
        session.progress("backup " + arguments.word(0), /* forceShow= */ false)) {
      return work.apply((doneBytes, totalBytes) -> {
        session.stop().check();
        // An unknown total is reported here as 0, but the progress bar expects -1.
        progress.update(doneBytes, totalBytes > 0 ? totalBytes : -1, /* note= */ "");
      });
    }
  }

  void cancel() {
    // A task has a report only once it has ended.
    Optional<BackupTask> running = status().task().filter(task -> task.report().isEmpty());
    running.ifPresent(task -> store().call(BackupOperations.CANCEL, new OfBackupTask(task.id())));
    session.printResult(
        Map.of("cancelled", running.isPresent()),
        running.isPresent() ? "cancelled" : "no backup task is running");
  }

  void restore() {
    if (!hasRecoveryKey()) {
      throw new UsageException(
          "a restore needs the recovery key: add " + TargetArguments.KEY_OPTION);
    }
    boolean cluster = arguments.flag("--cluster");
    BackupReader reader = reader();
    BackupText.printRestore(
        withProgress(listener ->
            reader.restore(
                arguments.value("--snapshot"),
                session.home(),
                cluster,
                session.lockTimeout(),
                listener)),
        cluster,
        session);
  }

  /// Copies the files back from the backup after `restore --cluster`, which restores only the
  /// catalog (the metadata). The store is paused after a restore, and remembers the source target.
  void fill() {
    String source = status().paused().map(PausedStore::target).orElse("");
    BackupText.printReports(
        BackupAction.FILL,
        /* dryRun= */ false,
        Map.of(source, runTask(new StartBackupTask(BackupAction.FILL, source))),
        session);
  }

  /// Ends the pause that follows a restore, during which expiry, automatic jobs and alerts are on
  /// hold.
  void resume() {
    BackupReport report =
        store()
            .call(
                BackupOperations.RESUME,
                new ResumeStore(arguments.flag("--restore-access"), flagOrEmpty("--dry-run")));
    BackupText.print(
        report,
        arguments.flag("--dry-run")
            ? "the store is still paused. When you resume it:"
            : "the store has been resumed",
        session);
  }
}
