package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Parallel;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.local.LocalFile;
import dev.millrace.cli.local.LocalTree;
import dev.millrace.cli.local.PathNames;
import dev.millrace.model.BucketName;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Stores a folder. It compares the folder with the bucket's listing, both in the order of keys,
/// and sends every file that is not stored with the same size and MD5, or is lost. Only files of
/// equal size are digested. When only the time or the mode differs, it creates a new version with
/// the same bytes, by reference.
final class FolderUpload {
  /// Options for storing a folder.
  ///
  /// @param filter selects files by their paths in the folder
  /// @param byTime whether a file with equal size and time counts as equal, without a digest
  /// @param dryRun whether to show only what would be done
  record Settings(KeyFilter filter, boolean byTime, boolean dryRun) {
    static final Settings PUT = new Settings(KeyFilter.ALL, false, false);
  }

  private final Session session;
  private final Uploads uploads;
  private final TransferReport report;
  private final Settings settings;

  FolderUpload(Session session, Uploads uploads, TransferReport report, Settings settings) {
    this.session = session;
    this.uploads = uploads;
    this.report = report;
    this.settings = settings;
  }

  /// Stores all files of `tree` under `prefix`. Files that can't be stored are reported. A failure
  /// of the store itself is thrown.
  ///
  /// @return whether there was anything to store
  boolean run(LocalTree tree, BucketName bucket, String prefix) {
    boolean any = false;
    FolderDiff sides =
        new FolderDiff(
            tree,
            StoredListing.readable(session.files(), bucket, prefix),
            prefix,
            settings.filter());
    try (Parallel parallel = new Parallel(session.stop())) {
      while (sides.hasNext()) {
        switch (sides.next()) {
          case FolderDiff.Step.Skipped skipped ->
              session.remark(PathNames.shown(skipped.path()) + ": " + skipped.why() + ": skipped");
          case FolderDiff.Step.Reserved(Path path, String why) ->
              session.remark(PathNames.shown(path) + ": " + why + ": skipped");
          case FolderDiff.Step.Failed failed -> {
            any = true;
            report.failed(failed.error());
          }
          case FolderDiff.Step.Pair pair -> {
            if (pair.local().isPresent()) {
              any = true;
              LocalFile file = pair.local().get();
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
    return any;
  }

  /// Stores some of a folder's files. A file that the store rejects, for example because it exceeds
  /// a quota, is reported and doesn't hold up the others. An outage is thrown.
  ///
  /// @param selected in key order, and not empty
  /// @param results is told each file's path and whether it is now stored, from several threads
  void runSelected(
      List<LocalTree.Found.File> selected, ObjectName target, BiConsumer<String, Boolean> results) {
    String first = selected.getFirst().key();
    String folder = first.substring(0, first.lastIndexOf('/') + 1);
    while (!selected.getLast().key().startsWith(folder)) {
      folder = folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
    }
    String prefix = target.path() + folder;
    StoredListing listing =
        StoredListing.readable(
            session.files(),
            target.bucket(),
            prefix.getBytes(UTF_8).length < Limits.KEY_BYTES ? prefix : target.path());
    FolderDiff sides =
        new FolderDiff(selected.iterator(), listing, target.path(), settings.filter());
    try (Parallel parallel = new Parallel(session.stop())) {
      while (sides.hasNext()) {
        if (sides.next() instanceof FolderDiff.Step.Pair pair && pair.local().isPresent()) {
          parallel.start(
              pair.local().get().sizeBytes(),
              () -> results.accept(pair.path(), tryTransfer(pair, target)));
        }
      }
      parallel.finish();
    }
  }

  private boolean tryTransfer(FolderDiff.Step.Pair pair, ObjectName target) {
    LocalFile file = pair.local().orElseThrow();
    try {
      return transfer(
          file, target.bucket(), new ObjectKey(target.path() + pair.path()), pair.stored());
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER || session.stop().requested()) {
        throw e;
      }
      reportFailure(file, e);
      return false;
    }
  }

  private void reportFailure(LocalFile file, MillraceException cause) {
    report.failed(
        new MillraceException(
            cause.code(), PathNames.shown(file.path()) + ": " + cause.getMessage()));
  }

  private Optional<ObjectKey> key(LocalFile file, String key) {
    try {
      return Optional.of(new ObjectKey(key));
    } catch (MillraceException e) {
      reportFailure(file, e);
      return Optional.empty();
    }
  }

  /// Returns false if the file could not be read.
  private boolean transfer(
      LocalFile file, BucketName bucket, ObjectKey key, Optional<Listed> stored) {
    if (stored.isPresent()
        && LocalCopy.sameBytes(file, stored.get(), settings.byTime(), session.stop())) {
      FileAttributes before = stored.get().file();
      FileAttributes now = file.attributesLike(before).withSparse(before.sparse());
      if (now.equals(before)) {
        report.unchanged(file, bucket, key);
      } else if (settings.dryRun()) {
        report.wouldStore(file, bucket, key);
      } else {
        ObjectRef ref = new ObjectRef(bucket, key, Optional.of(stored.get().version()));
        report.updated(file, session.files().copy(ref, bucket, key, Optional.of(now)));
      }
      return true;
    }
    if (settings.dryRun()) {
      report.wouldStore(file, bucket, key);
      return true;
    }
    Uploads.Sent result = uploads.file(file, bucket, key, _ -> {});
    switch (result) {
      case Uploads.Sent.Stored sent -> report.stored(PathNames.shown(file.path()), sent.version());
      case Uploads.Sent.Refused refused -> report.failed(refused.why());
    }
    return result instanceof Uploads.Sent.Stored;
  }
}
