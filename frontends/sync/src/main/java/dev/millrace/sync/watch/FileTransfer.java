package dev.millrace.sync.watch;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.local.FileDigest;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.sync.Destination;
import dev.millrace.sync.FileComparator;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.Uploads;
import dev.millrace.sync.watch.UploadDecision.Fate;
import dev.millrace.sync.watch.UploadDecision.Match;
import dev.millrace.sync.watch.UploadDecision.Renewal;
import dev.millrace.sync.watch.UploadRecord.Copy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Compares one file with the store and with its [UploadRecord], carries out the [UploadDecision],
/// and returns the outcome as an event. It changes no state, so it may run on any thread.
///
/// Comparing normally means hashing the file. With the option `byTime`, it can be enough to compare
/// its size, modification time and change time (ctime).
final class FileTransfer {
  private static final int TAIL_BYTES = 4096;
  private static final long RECENT_MILLIS = Duration.ofDays(1).toMillis();

  /// What the transfers of one connection share.
  ///
  /// @param progress is called whenever some work has been done, on any thread
  record Context(
      WatchOptions options,
      Connection store,
      StoreEvidence evidence,
      Clock clock,
      Runnable progress) {}

  private final Context context;
  private final Destination target;
  private final String path;
  private final FileState state;
  private final LocalFile file;
  private final UploadRecord.Original original;
  private final CurrentVersions versions;
  private final Optional<Listed> current;
  private final Renewal renewal;
  private final boolean distrusted;

  /// The local file's MD5, or null until it is first needed.
  private @Nullable String md5;

  FileTransfer(
      Context context,
      String path,
      FileState state,
      UploadRecord.Original original,
      CurrentVersions versions,
      Renewal renewal) {
    this.context = context;
    this.target = context.options().target();
    this.path = path;
    this.state = state;
    this.file = state.file();
    this.original = original;
    this.versions = versions;
    this.current = versions.get(path);
    this.renewal = renewal;
    this.distrusted = state.phase() instanceof Phase.Waiting waiting && waiting.distrusted();
  }

  /// Fails if the store rejects the file, or the server fails.
  FileEvent run() {
    ObjectKey key = target.key(path);
    Optional<UploadRecord> unchanged = state.upload().filter(this::hasContentOf);
    Match match = match(unchanged);
    boolean stored = match != Match.DIFFERENT && match != Match.ABSENT;
    // The watcher itself deletes outdated journals, so their absence means nothing.
    Optional<UploadRecord> earlier =
        stored || state.isOutdatedJournal()
            ? Optional.empty()
            : unchanged.or(this::unrecordedUpload).or(this::olderThanStored);
    Fate fate =
        earlier
            .map(it -> UploadDecision.fateOf(it, current, context.evidence().lookUp(path, it)))
            .orElse(Fate.NEVER_UPLOADED);
    return switch (UploadDecision.of(match, fate, renewal)) {
      case NOTHING -> foundStored(current.orElseThrow(), unchanged);
      case UPDATE_ATTRIBUTES -> updateAttributes(current.orElseThrow());
      case UPLOAD -> upload(key);
      case WITHHOLD, ASK -> withhold(earlier.orElseThrow(), fate);
    };
  }

  /// Whether the local file still has the content that was uploaded, whatever its times are.
  private boolean hasContentOf(UploadRecord upload) {
    if (upload.stage() == UploadRecord.Stage.SENDING
        || upload.original().sizeBytes() != file.sizeBytes()) {
      return false;
    }
    boolean trusted =
        trustsTimes()
            && upload.remainingChecks() == 0
            && upload.describes(file)
            && upload.original().changeNanos() == original.changeNanos()
            && !upload.original().drive().differsFrom(original.drive());
    return trusted || hasDigest(upload.copy().etag());
  }

  private boolean trustsTimes() {
    return context.options().byTime() && !distrusted;
  }

  private Match match(Optional<UploadRecord> unchanged) {
    if (current.isEmpty()) {
      return Match.ABSENT;
    }
    Listed stored = current.get();
    if (versions.readable(path).isEmpty()) {
      return Match.DATA_LOST;
    }
    if (!unchanged.map(upload -> upload.matches(stored)).orElseGet(() -> hasSameBytes(stored))) {
      return Match.DIFFERENT;
    }
    FileAttributes local = LocalFileComparison.attributesFor(file, stored);
    return local.kind() == stored.file().kind()
            && local.mode().equals(stored.file().mode())
            && stored.file().modified().isPresent()
        ? Match.SAME
        : Match.OTHER_ATTRIBUTES;
  }

  /// Whether the stored file has the same content as the local one. Equal size and modification
  /// time are enough for a file that isn't in the history and last changed before the version was
  /// stored. At worst, a wrong clock causes an unnecessary hash.
  private boolean hasSameBytes(Listed stored) {
    boolean trusted =
        trustsTimes()
            && state.upload().isEmpty()
            && TimeUnit.NANOSECONDS.toMillis(original.changeNanos()) < stored.storedMillis();
    return LocalFileComparison.sameSizeAndKind(file, stored)
        && ((trusted && LocalFileComparison.sameTime(file, stored)) || hasDigest(stored.etag()));
  }

  /// For a file that isn't in the history, looks for an earlier version with its modification time
  /// and content. That shows that the file was uploaded before, and that someone then replaced it.
  private Optional<UploadRecord> unrecordedUpload() {
    if (state.upload().isPresent() || current.isEmpty() || distrusted) {
      return Optional.empty();
    }
    return context
        .evidence()
        .earlierVersion(
            path,
            version ->
                version.sizeBytes() == file.sizeBytes()
                    && StoreEvidence.hasTime(version, original.modified())
                    && hasDigest(version.etag()))
        .map(version -> UploadRecord.stored(original, copyOf(version), 0));
  }

  /// If a file that isn't in the history is older than the stored one, describes it as an upload
  /// without a known version. Its fate is then unknown, so it waits for the user's decision.
  private Optional<UploadRecord> olderThanStored() {
    if (state.upload().isPresent() || distrusted) {
      return Optional.empty();
    }
    Connection store = context.store();
    var comparator =
        new FileComparator(
            store.files(), Optional.empty(), /* overwrite= */ false, store.stop(), context.clock());
    return current
        .filter(it -> !LocalFileComparison.sameTime(file, it))
        .filter(it -> comparator.ofUpload(file, target.bucket(), it) == FileComparator.Target.NEWER)
        .map(it -> new Copy(md5(), Optional.empty(), it.storedMillis(), Copy.UNCONFIRMED))
        .map(copy -> UploadRecord.stored(original, copy, 0));
  }

  private boolean hasDigest(String etag) {
    return md5().equals(etag);
  }

  /// Returns the local file's MD5. Fails if the file can't be read, because a guess could overwrite
  /// someone's correction of the stored copy.
  private String md5() {
    if (md5 == null) {
      try {
        md5 = FileDigest.md5(file, context.store().stop(), context.progress());
      } catch (MillraceException e) {
        context.store().stop().check();
        throw new MillraceException(
            ErrorCode.INPUT_CHANGED, "it could not be compared: " + e.getMessage(), e);
      }
    }
    return md5;
  }

  private FileEvent foundStored(Listed stored, Optional<UploadRecord> unchanged) {
    // An unchanged file keeps its count of checks, and one that has changed or is distrusted starts
    // again. A file that isn't in the history is checked once if it was stored within the last day.
    boolean recent = context.clock().currentMillis() - stored.storedMillis() < RECENT_MILLIS;
    int checks =
        unchanged
            .map(UploadRecord::remainingChecks)
            .orElse(
                state.upload().isPresent() || distrusted
                    ? Transitions.VERIFICATIONS
                    : recent ? 1 : 0);
    Optional<VersionId> version = Optional.of(stored.version());
    Copy copy =
        unchanged
            .map(UploadRecord::copy)
            .filter(known -> known.version().equals(version))
            .orElse(new Copy(stored.etag(), version, stored.storedMillis(), Copy.UNCONFIRMED));
    return new FileEvent.FoundStored(UploadRecord.stored(original, confirmed(copy), checks));
  }

  private FileEvent updateAttributes(Listed stored) {
    Optional<FileAttributes> attributes =
        Optional.of(LocalFileComparison.attributesFor(file, stored));
    ObjectInfo version =
        context
            .store()
            .files()
            .copy(stored.in(target.bucket()), target.bucket(), stored.key(), attributes);
    context.store().reportUpdated(file, version);
    return uploaded(version);
  }

  private FileEvent upload(ObjectKey key) {
    Connection store = context.store();
    var uploads = new Uploads(store.files(), store.stop(), /* requireAllCopies= */ false);
    return switch (uploads.uploadFile(file, target.bucket(), key, _ -> context.progress().run())) {
      case Uploads.Sent.Refused(MillraceException why) -> {
        store.reportFailure(why);
        yield new FileEvent.Failed(String.valueOf(why.getMessage()));
      }
      case Uploads.Sent.Stored(ObjectInfo version) -> {
        store.reportStored(file, version);
        yield uploaded(version);
      }
    };
  }

  private FileEvent uploaded(ObjectInfo version) {
    boolean appended =
        state.growth().stream()
            .anyMatch(before ->
                before.sizeBytes() < file.sizeBytes()
                    && tailChecksum(before.sizeBytes()) == before.tailChecksum());
    return new FileEvent.Uploaded(
        UploadRecord.stored(original, confirmed(copyOf(version)), Transitions.VERIFICATIONS),
        tailChecksum(file.sizeBytes()),
        appended);
  }

  /// Returns a checksum of the bytes just before offset `end`. If the bytes before the file's old
  /// end still have their old checksum, the file was appended to rather than rewritten.
  private long tailChecksum(long end) {
    CRC32C checksum = new CRC32C();
    if (file.regular()) {
      try (InputStream in = Files.newInputStream(file.path())) {
        int length = (int) Math.min(end, TAIL_BYTES);
        in.skipNBytes(end - length);
        checksum.update(in.readNBytes(length));
      } catch (IOException _) {
        // The file has changed again, which the next scan notices.
      }
    }
    return checksum.getValue();
  }

  private FileEvent withhold(UploadRecord earlier, Fate fate) {
    boolean certain = fate != Fate.UNKNOWN;
    Copy copy = certain ? confirmed(earlier.copy()) : earlier.copy();
    var upload =
        new UploadRecord(
            UploadRecord.Stage.STORED, original, copy, 0, fate == Fate.ERASED, Optional.empty());
    return new FileEvent.Withhold(
        upload, PathNames.shown(file.path()) + ": " + explain(fate), certain);
  }

  private String explain(Fate fate) {
    if (fate == Fate.UNKNOWN) {
      return "this may be the only copy, so keep it: its stored copy is %s: to store it, upload it with 'millrace put'"
          .formatted(
              current.isPresent()
                  ? "different, and may be a newer one"
                  : "missing, and the server can't tell whether someone intended that or a recovery caused it");
    } else if (fate == Fate.ERASED && current.isEmpty()) {
      return "not uploaded again, because its stored copy was erased: to complete the erasure, delete the local file";
    }
    // With --delete, deleting the local file would also delete the replacement.
    return "not uploaded again, because its stored copy was %s: to accept that change, %s; to undo it, upload the local file with 'millrace put'"
        .formatted(
            current.isPresent() ? "replaced" : "removed",
            current.isPresent() && context.options().deletion() == WatchOptions.Deletion.MISSING
                ? "overwrite the local file with 'millrace get'"
                : "delete the local file");
  }

  private static Copy copyOf(ObjectInfo version) {
    return new Copy(
        version.etag(), Optional.of(version.id()), version.createdMillis(), Copy.UNCONFIRMED);
  }

  private Copy confirmed(Copy copy) {
    return copy.at(context.evidence().checkpointFor(copy));
  }
}
