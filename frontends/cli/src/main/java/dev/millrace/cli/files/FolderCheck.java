package dev.millrace.cli.files;

import dev.millrace.base.Digests;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.local.FileDigest;
import dev.millrace.local.KeyFolder;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalFile;
import dev.millrace.local.LocalNames;
import dev.millrace.local.LocalTree;
import dev.millrace.local.PathNames;
import dev.millrace.model.ByteRange;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.Listed;
import dev.millrace.sync.FolderDiff;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.StoredListing;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Implements `sync --check`: reads every local file, and fails unless the store has the same
/// content under the same name. Times, modes and files that exist only in the store don't matter.
/// One kind of store-only file does fail the check: an obsolete SQLite or DuckDB journal, which
/// would roll its database back after a download.
final class FolderCheck {
  /// The output of `--json`. The paths are relative to the folder.
  ///
  /// @param unreadable the number of local files and folders that could not be read
  /// @param obsolete the stored journals that their databases no longer need
  record Result(
      long matching,
      List<String> missing,
      List<String> different,
      long unreadable,
      List<String> obsolete) {}

  private final Session session;
  private final ObjectName target;
  private final List<String> missing = new ArrayList<>();
  private final List<String> different = new ArrayList<>();
  private final List<String> obsolete = new ArrayList<>();
  private long matching;
  private long unreadable;

  FolderCheck(Session session, ObjectName target) {
    this.session = session;
    this.target = target;
  }

  void run(LocalTree tree, KeyFilter filter) {
    // This listing leaves out files whose data the store has lost, so they count as missing.
    StoredListing listing = StoredListing.readable(session.files(), target.bucket(), target.path());
    FolderDiff diff = new FolderDiff(tree, listing, target.path(), filter);
    while (diff.hasNext()) {
      session.stop().check();
      switch (diff.next()) {
        case FolderDiff.Step.Skipped(Path path, String why) -> skipped(path, why);
        case FolderDiff.Step.Reserved(Path path, String why) -> skipped(path, why);
        case FolderDiff.Step.Failed failed -> unreadable(failed.error());
        // A pair is a path that exists locally, in the store, or in both.
        case FolderDiff.Step.Pair pair ->
            pair.local()
                .ifPresentOrElse(file -> check(pair, file), () -> checkJournal(pair, tree.root()));
      }
    }
    long total = matching + missing.size() + different.size() + unreadable;
    session.printResult(
        new Result(matching, missing, different, unreadable, obsolete),
        "%d of %s stored with the same content"
            .formatted(matching, Printable.count(total, "file")));
    if (total == 0) {
      session.report(
          ErrorCode.NO_SUCH_FILE,
          PathNames.shown(tree.root())
              + ": no files to check: check the path, the filters and the drive");
    } else if (matching < total) {
      session.status(ExitStatus.FAILED);
    }
    for (String path : obsolete) {
      session.report(
          ErrorCode.PRECONDITION_FAILED,
          "%s%s: this journal is obsolete and can corrupt its database after a download: delete it with 'millrace rm'"
              .formatted(target, Printable.of(path)));
    }
  }

  /// Checks whether a file that exists only in the store is an obsolete journal, such as
  /// `x.db-wal`. It is obsolete if the local database `x.db` is at least as new. A journal that is
  /// newer than its database is from a crashed run, and is still needed.
  private void checkJournal(FolderDiff.Step.Pair pair, Path root) {
    Listed stored = pair.stored().orElseThrow();
    Optional<String> name = SpecialFileNames.databaseOf(pair.path());
    // Skip files that aren't journals, journals that hold no data (empty ones, and SQLite's `-shm`
    // index), and databases whose names can't be local paths.
    if (name.isEmpty()
        || stored.sizeBytes() == 0
        || pair.path().endsWith("-shm")
        || !KeyFolder.isValidRelativePath(name.get())
        || LocalNames.forbiddenReason(root, name.get()).isPresent()) {
      return;
    }
    Path database = PathNames.parse(root, name.get());
    Instant written = stored.file().modified().orElse(Instant.ofEpochMilli(stored.storedMillis()));
    try {
      if (Files.isRegularFile(database)
          && !Files.getLastModifiedTime(database).toInstant().isBefore(written)) {
        obsolete.add(pair.path());
      }
    } catch (IOException e) {
      unreadable(LocalErrors.reading(database, e));
    }
  }

  private void check(FolderDiff.Step.Pair pair, LocalFile file) {
    if (pair.stored().isEmpty()) {
      note(missing, "missing    ", pair.path());
      return;
    }
    Listed stored = pair.stored().get();
    if (!LocalFileComparison.sameSizeAndKind(file, stored)) {
      note(different, "different  ", pair.path());
      return;
    }
    String md5;
    try {
      md5 = FileDigest.md5(file, session.stop());
    } catch (MillraceException e) {
      session.stop().check();
      unreadable(e);
      return;
    }
    if (md5.equals(stored.etag()) || md5.equals(downloadedMd5(stored))) {
      matching++;
    } else {
      note(different, "different  ", pair.path());
    }
  }

  /// Downloads a stored file to compute its MD5. This is needed when the ETag doesn't match,
  /// because the ETag of a job output or multipart upload isn't the MD5 of its content.
  private String downloadedMd5(Listed stored) {
    MessageDigest digest = Digests.forAlgorithm("MD5");
    var sink = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
    var _ = session.files().get(stored.in(target.bucket()), ByteRange.whole(), sink);
    return Text.hex(digest.digest());
  }

  private void note(List<String> paths, String label, String path) {
    paths.add(path);
    if (!session.json()) {
      session.line(label + Printable.of(path));
    }
  }

  private void unreadable(MillraceException error) {
    unreadable++;
    session.report(error);
  }

  private void skipped(Path path, String why) {
    if (!why.equals(LocalTree.EMPTY_FOLDER)) {
      session.printNotice(PathNames.shown(path) + ": " + why + ": skipped");
    }
  }
}
