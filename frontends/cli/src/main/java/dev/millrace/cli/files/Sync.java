package dev.millrace.cli.files;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Retry;
import dev.millrace.cli.command.Confirmation;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.local.KeyFolder;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalFile;
import dev.millrace.local.LocalNames;
import dev.millrace.local.LocalTree;
import dev.millrace.local.PathNames;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.Listed;
import dev.millrace.model.NotFoundErrors;
import dev.millrace.sync.DeletionPreview;
import dev.millrace.sync.Destination;
import dev.millrace.sync.ExtraFiles;
import dev.millrace.sync.FileComparator;
import dev.millrace.sync.FolderDiff;
import dev.millrace.sync.KnownDrives;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.Parallel;
import dev.millrace.sync.StoredListing;
import dev.millrace.sync.Uploads;
import dev.millrace.sync.VerifiedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// One run of `millrace sync`, in either direction. The first pass copies everything that is
/// missing or different. With `--delete`, a second pass over both sides removes what only the
/// target has. That pass runs only if nothing failed, because an entry that couldn't be read may
/// still exist. It removes only files that a [DeletionPreview] found before the first pass.
///
/// A download can be blocked by a local folder that has the file's name, or by a local file that
/// has the name of one of its parent folders. It is then postponed until the second pass has
/// removed whatever is in the way.
final class Sync {
  private final Session session;
  private final dev.millrace.client.Files files;
  private final FolderUpload.Settings settings;
  private final Options options;
  private final boolean delete;

  /// Whether the local file system may have stored a downloaded file under a different name than
  /// the one requested. For example, HFS+ decomposes accented letters, and FAT drops trailing dots.
  private boolean namesMayBeRewritten;

  private boolean previewFailed;

  /// The command's flags.
  ///
  /// @param checksum whether to read even the files that an earlier run has verified
  /// @param overwrite whether to replace newer files in the target
  /// @param confirmed whether to delete without asking
  record Options(boolean delete, boolean checksum, boolean overwrite, boolean confirmed) {}

  Sync(Session session, FolderUpload.Settings settings, Options options) {
    this.options = options;
    this.session = session;
    this.files = session.files();
    this.settings = settings;
    this.delete = options.delete();
  }

  /// Copies from the local folder to the store. With `--delete`, the stored files of a drive that
  /// is unmounted or was swapped for another are kept and reported.
  ///
  /// @param allowMissingDrive whether to delete the files of such a drive too
  void upload(Path source, SymlinkMode links, Destination target, boolean allowMissingDrive) {
    LocalTree first = tree(source, links);
    var drives = new KnownDrives(session.home(), source, target, session::printNotice);
    drives.detectSwaps(
        () -> diff(tree(source, links), new ObjectName(target.bucket(), target.prefix())));
    if (!settings.dryRun()) {
      // Once the new drive's files are uploaded, the swap may no longer be detectable.
      drives.save();
    }
    Set<String> deletable =
        delete ? previewUpload(source, links, target, drives, allowMissingDrive) : Set.of();
    var verified = new VerifiedFiles(session.home(), source, target);
    boolean finished = false;
    try (TransferReport report =
        TransferReport.ofSync(session, TransferReport.Direction.UPLOAD, settings.dryRun())) {
      var uploads = new Uploads(files, session.stop(), /* requireAllCopies= */ false);
      var _ =
          new FolderUpload(session, uploads, report, settings, comparator(verified))
              .run(first, target.bucket(), target.prefix(), drives::recordFile);
      if (mayDelete(report.failures())) {
        var extras = new ExtraFiles(files.batching(), target, session.stop(), session::printNotice);
        try (Parallel parallel = new Parallel(session.stop())) {
          extras.find(
              tree(source, links),
              settings.filter(),
              _ -> {},
              extra -> {
                String path = target.path(extra);
                if ((!drives.isOnAbsentDrive(path) || allowMissingDrive)
                    && (extra.folderMarker() || deletable.contains(path))) {
                  drives.confirmMissing(path);
                  parallel.startBatched(/* sizeBytes= */ 0, () -> remove(extras, extra, report));
                }
              });
          parallel.finish();
        }
        if (allowMissingDrive) {
          drives.forgetAbsentDrives();
        }
      }
      report.summarise();
      finished = true;
    } finally {
      save(verified, finished);
      if (!settings.dryRun()) {
        drives.save();
      }
    }
    drives.problems().forEach(problem -> session.report(ErrorCode.PRECONDITION_FAILED, problem));
  }

  /// Returns the stored files that may be deleted, after asking the user if necessary.
  private Set<String> previewUpload(
      Path source,
      SymlinkMode links,
      Destination target,
      KnownDrives drives,
      boolean allowMissingDrive) {
    var stored = new ObjectName(target.bucket(), target.prefix());
    DeletionPreview preview;
    try {
      preview =
          DeletionPreview.ofUpload(
              new ExtraFiles(files, target, session.stop(), _ -> {}),
              tree(source, links),
              settings.filter(),
              path -> allowMissingDrive || !drives.protects(path));
    } catch (MillraceException _) {
      // The upload runs into the same failure and reports it, after copying what it can.
      previewFailed = true;
      return Set.of();
    }
    // The files of an absent drive are either kept, or covered by `--allow-missing-drive`.
    List<String> losses = preview.losses().stream().filter(it -> !drives.protects(it)).toList();
    if (!losses.isEmpty() && preview.losesMostFiles()) {
      confirm(preview, stored.toString(), "");
    } else if (!allowMissingDrive && losses.stream().anyMatch(drives::isInDoubt)) {
      confirm(preview, stored.toString(), ", and the drive may have been swapped for another");
    }
    return preview.paths();
  }

  /// Returns the local files that may be deleted, after asking the user if necessary.
  private Set<String> previewDownload(ObjectName source, Path target) {
    var preview = DeletionPreview.ofDownload(diff(localTreeWithoutFollowingLinks(target), source));
    if (preview.losesMostFiles()) {
      confirm(preview, PathNames.shown(target), "");
    }
    return preview.paths();
  }

  private void confirm(DeletionPreview preview, String target, String doubt) {
    if (options.confirmed()) {
      return;
    }
    String consequence =
        "%s: --delete would remove %d of its %s, such as %s%s"
            .formatted(
                target,
                preview.paths().size(),
                Printable.count(preview.targetCount(), "file"),
                preview.losses().getFirst(),
                doubt);
    if (settings.dryRun()) {
      session.printNotice(consequence + ": this needs a confirmation, or --yes");
    } else {
      Confirmation.require(session, consequence);
    }
  }

  private FileComparator comparator(VerifiedFiles verified) {
    return new FileComparator(
        files,
        options.checksum() ? Optional.empty() : Optional.of(verified),
        options.overwrite(),
        session.stop(),
        Clock.system());
  }

  private void save(VerifiedFiles verified, boolean finished) {
    if (!settings.dryRun() && !options.checksum()) {
      verified.save(/* sawAllFiles= */ finished && settings.filter().equals(KeyFilter.ALL));
    }
  }

  private boolean mayDelete(long failures) {
    String refusal = "nothing was removed because some files could not be read or copied";
    if (delete && failures > 0) {
      session.printNotice(refusal);
    } else if (previewFailed) {
      session.report(ErrorCode.IO_ERROR, refusal + ": run the command again");
    }
    return delete && failures == 0 && !previewFailed;
  }

  /// Deletes a stored object. If it has changed since it was listed, a failure is reported instead.
  private void remove(ExtraFiles extras, Listed listed, TransferReport report) {
    try {
      if (!settings.dryRun()) {
        Retry.whileCatalogPaused(
            session.stop()::pause,
            () -> {
              extras.delete(listed);
              return listed;
            });
      }
      report.removed(extras.target().bucket(), listed.key());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.INPUT_CHANGED) {
        throw e;
      }
      report.failed(e);
    }
  }

  /// Copies from the store to the local folder. Fails with NO_SUCH_KEY if the source is empty,
  /// because that is more likely a typo than a request to empty the target.
  void downloadAll(ObjectName source, Path target) {
    if (!StoredListing.all(files, source.bucket(), source.path()).hasNext()) {
      throw NotFoundErrors.prefix(source.toString(), source.bucket());
    }
    boolean targetExists = Files.exists(target);
    if (settings.dryRun() && !targetExists) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_FILE,
          target + ": no such folder: all objects would be downloaded to it");
    }
    KeyFolder folder = new KeyFolder(target);
    Set<String> deletable = delete ? previewDownload(source, target) : Set.of();
    var verified =
        new VerifiedFiles(session.home(), target, new Destination(source.bucket(), source.path()));
    FileComparator comparator = comparator(verified);
    boolean finished = false;
    try (TransferReport report =
            TransferReport.ofSync(session, TransferReport.Direction.DOWNLOAD, settings.dryRun());
        Parallel parallel = new Parallel(session.stop())) {
      FolderDownload download = new FolderDownload(session, folder, Optional.of(comparator));
      List<FolderDiff.Step.Pair> blocked = new ArrayList<>();
      Map<String, Listed> folders = new LinkedHashMap<>();
      FolderDiff sides =
          diff(localTreeWithoutFollowingLinks(target), source).onFolder(folders::put);
      while (sides.hasNext()) {
        switch (sides.next()) {
          case FolderDiff.Step.Skipped _ -> {}
          case FolderDiff.Step.Reserved(Path path, String why) ->
              session.printNotice(PathNames.shown(path) + ": " + why + ": skipped");
          case FolderDiff.Step.Failed failed -> report.failed(failed.error());
          case FolderDiff.Step.Pair pair when isBlocked(pair, target) -> blocked.add(pair);
          case FolderDiff.Step.Pair pair -> {
            if (pair.stored().isPresent()) {
              downloadIfDifferent(download, comparator, source, pair, parallel, report);
            }
          }
        }
      }
      parallel.finish();
      // Symbolic links are deferred until the files have been downloaded.
      download.makeLinks(report);
      if (delete && namesMayBeRewritten && report.failures() == 0) {
        reportRewrittenNames(source, target, report);
      }
      if (mayDelete(report.failures())) {
        removeLocal(target, source, deletable, report);
        // Empty folders may still be in the way of the postponed downloads.
        blocked.stream()
            .map(pair -> PathNames.parse(target, pair.path()))
            .filter(path -> hasNoLinkAbove(path, target))
            .forEach(Sync::removeEmptyFolders);
      }
      download(blocked, comparator, source, target, report);
      if (!settings.dryRun()) {
        // Create a local folder for each stored folder marker, so that empty folders appear too.
        folders.forEach(
            (path, marker) -> download.start(source.bucket(), marker, path, parallel, report));
      }
      report.summarise();
      finished = true;
    } finally {
      save(verified, finished);
    }
  }

  /// Reports a failure for each downloaded file that the local file system lists under a different
  /// name. Such a file looks like an extra local file, and the failure keeps `--delete` from
  /// removing it.
  private void reportRewrittenNames(ObjectName source, Path target, TransferReport report) {
    var names = new LocalNames(target);
    diff(localTreeWithoutFollowingLinks(target), source)
        .forEachRemaining(step -> {
          if (step instanceof FolderDiff.Step.Pair pair && pair.local().isEmpty()) {
            names
                .conflict(pair.path())
                .map(why ->
                    MillraceException.invalid(
                        "%s%s: %s: rename it, or sync without --delete"
                            .formatted(source, pair.path(), why)))
                .ifPresent(report::failed);
          }
        });
  }

  /// Whether a download must wait for the `--delete` pass, because something local is in its way.
  /// For `a/b`, that is either a folder `a/b`, or a file or link `a`. This is always false without
  /// `--delete`, in a dry run, and for a path that isn't valid locally.
  private boolean isBlocked(FolderDiff.Step.Pair pair, Path target) {
    if (!delete
        || settings.dryRun()
        || pair.local().isPresent()
        || !KeyFolder.isValidRelativePath(pair.path())
        || LocalNames.forbiddenReason(target, pair.path()).isPresent()) {
      return false;
    }
    // Walk down to the first part of the path that isn't a folder. It is in the way if it exists
    // and isn't the last part. If all parts are folders, a folder has the file's own path.
    Path path = target;
    for (Iterator<String> names = List.of(pair.path().split("/", -1)).iterator();
        names.hasNext(); ) {
      path = PathNames.parse(path, names.next());
      if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        return names.hasNext() && Files.exists(path, LinkOption.NOFOLLOW_LINKS);
      }
    }
    return true;
  }

  /// Runs the downloads that were postponed until after the `--delete` pass.
  private void download(
      List<FolderDiff.Step.Pair> pairs,
      FileComparator comparator,
      ObjectName source,
      Path target,
      TransferReport report) {
    if (pairs.isEmpty()) {
      return;
    }
    FolderDownload download =
        new FolderDownload(session, new KeyFolder(target), Optional.of(comparator));
    try (Parallel parallel = new Parallel(session.stop())) {
      pairs.forEach(
          pair -> downloadIfDifferent(download, comparator, source, pair, parallel, report));
      parallel.finish();
    }
    download.makeLinks(report);
  }

  /// Whether none of the folders between `root` and `path` is a symbolic link.
  private static boolean hasNoLinkAbove(Path path, Path root) {
    Path parent = path.getParent();
    return parent == null
        || parent.equals(root)
        || (!Files.isSymbolicLink(parent) && hasNoLinkAbove(parent, root));
  }

  /// Removes a folder tree that contains only folders. A tree that still has a file is kept. That
  /// happens if the user's filter excluded the file from the sync.
  private static void removeEmptyFolders(Path folder) {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> walk = Files.walk(folder)) {
      if (walk.allMatch(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))) {
        deleteFolders(folder);
      }
    } catch (IOException | UncheckedIOException _) {
      // The download then reports that a folder is in its place.
    }
  }

  /// Deletes a tree of empty folders. If a file has appeared in the meantime, this fails and the
  /// file is kept.
  private static void deleteFolders(Path folder) throws IOException {
    try (Stream<Path> children = Files.list(folder)) {
      for (Iterator<Path> next = children.iterator(); next.hasNext(); ) {
        Path child = next.next();
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          deleteFolders(child);
        }
      }
    }
    Files.delete(folder);
  }

  private void downloadIfDifferent(
      FolderDownload download,
      FileComparator comparator,
      ObjectName source,
      FolderDiff.Step.Pair pair,
      Parallel parallel,
      TransferReport report) {
    Listed stored = pair.stored().orElseThrow();
    if (pair.local().isEmpty()) {
      if (settings.dryRun()) {
        report.wouldRead(source.bucket(), stored);
      } else {
        namesMayBeRewritten |= LocalNames.mayBeRewritten(pair.path());
        download.start(source.bucket(), stored, pair.path(), parallel, report);
      }
      return;
    }
    LocalFile local = pair.local().get();
    // Compare the content first, which may read the whole local file. If only the attributes
    // differ, they are updated without a download.
    FileComparator.Target found = comparator.ofDownload(local, source.bucket(), stored);
    boolean same = found == FileComparator.Target.SAME_CONTENT;
    if (found == FileComparator.Target.NEWER) {
      report.keptNewer(local.path());
    } else if (same && LocalFileComparison.sameAttributes(local, stored)) {
      report.unchanged();
    } else if (settings.dryRun()) {
      report.wouldRead(source.bucket(), stored);
    } else if (same) {
      try {
        local.applyAttributes(stored.file());
        report.updated(local.path());
      } catch (MillraceException e) {
        report.failed(e);
      }
    } else {
      download.start(source.bucket(), stored, pair.path(), parallel, report);
    }
  }

  /// The `--delete` pass of a download: removes the local files that have no stored object.
  private void removeLocal(
      Path target, ObjectName source, Set<String> deletable, TransferReport report) {
    FolderDiff sides = diff(localTreeWithoutFollowingLinks(target), source);
    while (sides.hasNext()) {
      session.stop().check();
      switch (sides.next()) {
        case FolderDiff.Step.Skipped _, FolderDiff.Step.Reserved _ -> {}
        case FolderDiff.Step.Failed failed -> throw failed.error();
        case FolderDiff.Step.Pair pair -> {
          if (pair.stored().isEmpty() && deletable.contains(pair.path())) {
            Path path = pair.local().orElseThrow().path();
            try {
              if (!settings.dryRun()) {
                remove(path, target);
              }
              report.removed(path);
            } catch (MillraceException e) {
              report.failed(e);
            }
          }
        }
      }
    }
  }

  /// Deletes a local file, and any parent folders below `root` that this leaves empty.
  private static void remove(Path path, Path root) {
    try {
      Files.deleteIfExists(path);
      Path folder = path.getParent();
      while (folder != null
          && !folder.equals(root)
          && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
        Files.delete(folder);
        folder = folder.getParent();
      }
    } catch (DirectoryNotEmptyException | NoSuchFileException e) {
      // The folder is not empty, so it stays.
    } catch (IOException e) {
      throw LocalErrors.writing(path, e);
    }
  }

  /// Reads the local folder without following symbolic links, because their targets aren't part of
  /// the folder.
  private LocalTree localTreeWithoutFollowingLinks(Path folder) {
    return tree(folder, SymlinkMode.KEEP);
  }

  private LocalTree tree(Path folder, SymlinkMode links) {
    return new LocalTree(folder, session.home(), links, settings.filter(), /* filterPrefix= */ "");
  }

  private FolderDiff diff(LocalTree tree, ObjectName stored) {
    return new FolderDiff(
        tree,
        StoredListing.all(files, stored.bucket(), stored.path()),
        stored.path(),
        settings.filter());
  }
}
