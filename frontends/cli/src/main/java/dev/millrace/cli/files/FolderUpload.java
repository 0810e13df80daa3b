package dev.millrace.cli.files;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Retry;
import dev.millrace.cli.command.Session;
import dev.millrace.local.LocalFile;
import dev.millrace.local.LocalTree;
import dev.millrace.local.PathNames;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.sync.FileComparator;
import dev.millrace.sync.FileComparator.Target;
import dev.millrace.sync.FolderDiff;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.Parallel;
import dev.millrace.sync.StoredListing;
import dev.millrace.sync.Uploads;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// Uploads a local folder, for `put` and `sync`. It compares the folder with the bucket's listing
/// in key order, and sends every file that isn't stored with the same size and MD5, or whose stored
/// data has been lost. [FileComparator] makes that decision. If only the modification time or mode
/// differs, it creates a new version that refers to the stored bytes.
final class FolderUpload {
  /// Options for storing a folder.
  ///
  /// @param filter selects files by their paths in the folder
  /// @param dryRun whether to show only what would be done
  record Settings(KeyFilter filter, boolean dryRun) {
    static final Settings PUT = new Settings(KeyFilter.ALL, /* dryRun= */ false);
  }

  private final Session session;
  private final Uploads uploads;
  private final TransferReport report;
  private final Settings settings;
  private final FileComparator comparator;

  /// An upload that replaces every stored file that differs, as `put` does.
  FolderUpload(Session session, Uploads uploads, TransferReport report, Settings settings) {
    this(
        session,
        uploads,
        report,
        settings,
        new FileComparator(
            session.files(),
            Optional.empty(),
            /* overwrite= */ true,
            session.stop(),
            Clock.system()));
  }

  FolderUpload(
      Session session,
      Uploads uploads,
      TransferReport report,
      Settings settings,
      FileComparator comparator) {
    this.comparator = comparator;
    this.session = session;
    this.uploads = uploads;
    this.report = report;
    this.settings = settings;
  }

  /// Stores all files of `tree` under `prefix`. Files that can't be stored are reported. A failure
  /// of the store itself is thrown.
  ///
  /// @return whether the folder had any selected file, even an unchanged or unreadable one
  boolean run(LocalTree tree, BucketName bucket, String prefix) {
    return run(tree, bucket, prefix, _ -> {});
  }

  /// Like [#run(LocalTree, BucketName, String)], and passes each local file's path to
  /// `onLocalFile`.
  boolean run(LocalTree tree, BucketName bucket, String prefix, Consumer<String> onLocalFile) {
    boolean foundAny = false;
    FolderDiff diff =
        new FolderDiff(
            tree,
            StoredListing.readable(session.files(), bucket, prefix),
            prefix,
            settings.filter());
    try (Parallel parallel = new Parallel(session.stop())) {
      // A `Pair` is a path that exists locally, in the bucket, or both. The other steps are local
      // entries that can't be uploaded: `Skipped` has no bytes to store, `Reserved` is one of
      // Millrace's own data folders, and `Failed` couldn't be read.
      while (diff.hasNext()) {
        switch (diff.next()) {
          case FolderDiff.Step.Skipped skipped ->
              session.printNotice(
                  PathNames.shown(skipped.path()) + ": " + skipped.why() + ": skipped");
          case FolderDiff.Step.Reserved(Path path, String why) ->
              session.printNotice(PathNames.shown(path) + ": " + why + ": skipped");
          case FolderDiff.Step.Failed failed -> {
            foundAny = true;
            report.failed(failed.error());
          }
          case FolderDiff.Step.Pair pair -> {
            if (pair.local().isPresent()) {
              foundAny = true;
              LocalFile file = pair.local().get();
              onLocalFile.accept(pair.path());
              key(file, prefix + pair.path())
                  .ifPresent(key ->
                      parallel.start(
                          file.sizeBytes(), () -> transfer(file, bucket, key, pair.stored())));
            }
          }
        }
      }
      parallel.finish();
    }
    return foundAny;
  }

  private void reportFailure(LocalFile file, MillraceException cause) {
    report.failed(
        new MillraceException(
            cause.code(), PathNames.shown(file.path()) + ": " + cause.getMessage()));
  }

  /// Validates the key for a file. If it is invalid, reports the failure and returns empty.
  private Optional<ObjectKey> key(LocalFile file, String key) {
    try {
      return Optional.of(new ObjectKey(key));
    } catch (MillraceException e) {
      reportFailure(file, e);
      return Optional.empty();
    }
  }

  /// Stores one file, unless it is unchanged or this is a dry run, and reports the outcome.
  ///
  /// @param stored the current version at `key`, if there is a readable one
  private void transfer(LocalFile file, BucketName bucket, ObjectKey key, Optional<Listed> stored) {
    Target target =
        stored.map(listed -> comparator.ofUpload(file, bucket, listed)).orElse(Target.TO_REPLACE);
    Optional<Listed> storedWithSameBytes =
        target == Target.SAME_CONTENT ? stored : Optional.empty();
    if (target == Target.NEWER) {
      report.keptNewer(bucket, key);
    } else if (storedWithSameBytes.isPresent()
        && LocalFileComparison.attributesFor(file, storedWithSameBytes.get())
            .equals(storedWithSameBytes.get().file())) {
      report.unchanged(file, bucket, key);
    } else if (settings.dryRun()) {
      report.wouldStore(file, bucket, key);
    } else if (Retry.whileCatalogPaused(
            session.stop()::pause, () -> store(file, bucket, key, storedWithSameBytes))
        instanceof Uploads.Sent.Refused refused) {
      report.failed(refused.why());
    }
  }

  /// Creates a new version and reports it. If the upload is refused, the caller must report that.
  ///
  /// @param storedWithSameBytes a stored version with the same bytes as the file, which avoids
  ///   sending them again
  private Uploads.Sent store(
      LocalFile file, BucketName bucket, ObjectKey key, Optional<Listed> storedWithSameBytes) {
    if (storedWithSameBytes.isPresent()) {
      ObjectInfo version =
          session
              .files()
              .copy(
                  storedWithSameBytes.get().in(bucket),
                  bucket,
                  key,
                  Optional.of(LocalFileComparison.attributesFor(file, storedWithSameBytes.get())));
      report.updated(file, version);
      return new Uploads.Sent.Stored(version);
    }
    Consumer<String> remember = comparator.beforeUpload(file);
    Uploads.Sent result = uploads.uploadFile(file, bucket, key, _ -> {});
    if (result instanceof Uploads.Sent.Stored sent) {
      remember.accept(sent.version().etag());
      report.stored(PathNames.shown(file.path()), sent.version());
    }
    return result;
  }
}
