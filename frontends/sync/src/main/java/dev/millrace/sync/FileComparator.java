package dev.millrace.sync;

import dev.millrace.base.Clock;
import dev.millrace.base.Digests;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.local.FileDigest;
import dev.millrace.local.LocalFile;
import dev.millrace.local.StopSignal;
import dev.millrace.local.WatchedOutput;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ContentTag;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Decides whether a folder transfer replaces a file that exists on both sides. Thread-safe.
///
/// Content is compared by MD5, unless [VerifiedFiles] knows the pair. Of two different files, the
/// one with the later modification time is newer. If those times are equal, a program has preserved
/// the time while changing the content, so the local change time is compared with the time at which
/// the version was stored.
///
/// @param content writes the bytes of a stored version
/// @param verified absent if every file of equal size is to be read
/// @param overwrite whether a newer target is replaced like any other
public record FileComparator(
    BiConsumer<ObjectRef, OutputStream> content,
    Optional<VerifiedFiles> verified,
    boolean overwrite,
    StopSignal stop,
    Clock clock) {
  /// The coarsest resolution of file times, that of FAT. A file that changed more recently could
  /// change again without getting another time, so it isn't remembered as verified.
  private static final long TIME_RESOLUTION_MILLIS = 2000;

  /// How the target of a transfer compares with its source.
  public enum Target {
    SAME_CONTENT,
    TO_REPLACE,
    /// It differs and is newer, so it must be kept.
    NEWER
  }

  public FileComparator(
      Files files,
      Optional<VerifiedFiles> verified,
      boolean overwrite,
      StopSignal stop,
      Clock clock) {
    this((ref, sink) -> files.get(ref, ByteRange.whole(), sink), verified, overwrite, stop, clock);
  }

  /// Compares the stored file that an upload would replace.
  public Target ofUpload(LocalFile local, BucketName bucket, Listed stored) {
    LocalFile.Stamp stamp = local.readStamp();
    return compare(local, stamp, bucket, stored, compareTimes(local, stamp, stored) < 0);
  }

  /// Compares the local file that a download would replace.
  public Target ofDownload(LocalFile local, BucketName bucket, Listed stored) {
    LocalFile.Stamp stamp = local.readStamp();
    return compare(local, stamp, bucket, stored, compareTimes(local, stamp, stored) > 0);
  }

  private Target compare(
      LocalFile local, LocalFile.Stamp stamp, BucketName bucket, Listed stored, boolean newer) {
    boolean keep = newer && !overwrite;
    if (LocalFileComparison.sameSizeAndKind(local, stored)) {
      long startMillis = clock.currentMillis();
      boolean known =
          verified
              .filter(it -> it.contains(VerifiedFiles.entry(local, stamp, stored.etag())))
              .isPresent();
      // Reading the stored bytes costs as much as a transfer, so do it only if the alternative is
      // a false conflict or a needless new version.
      boolean readStored = keep || LocalFileComparison.sameTime(local, stored);
      if (known || sameDigest(local, bucket, stored, readStored)) {
        if (known || isSettled(local, stamp, startMillis)) {
          remember(local, stamp, stored.etag());
        }
        return Target.SAME_CONTENT;
      }
    }
    return keep ? Target.NEWER : Target.TO_REPLACE;
  }

  /// Positive if the local file is the newer one, and negative if the stored file is.
  private static int compareTimes(LocalFile local, LocalFile.Stamp stamp, Listed stored) {
    if (!LocalFileComparison.sameTime(local, stored)) {
      return local
          .modified()
          .toInstant()
          .compareTo(stored.file().modified().orElse(Instant.ofEpochMilli(stored.createdMillis())));
    }
    return stamp.changeNanos() == 0
        ? 0
        : Long.compare(TimeUnit.NANOSECONDS.toMillis(stamp.changeNanos()), stored.storedMillis());
  }

  /// A file that can't be read counts as different. A transfer then reports the problem.
  private boolean sameDigest(
      LocalFile local, BucketName bucket, Listed stored, boolean readStored) {
    try {
      if (!ContentTag.of(stored).opaque()) {
        return FileDigest.md5(local, stop).equals(stored.etag());
      }
      return readStored && FileDigest.md5(local, stop).equals(storedMd5(bucket, stored));
    } catch (MillraceException _) {
      stop.check();
      return false;
    }
  }

  /// Computes the MD5 of a multipart upload, whose ETag doesn't reveal it.
  private String storedMd5(BucketName bucket, Listed stored) {
    return Digests.md5Hex(sink ->
        content.accept(stored.in(bucket), new WatchedOutput("digest", sink, stop, _ -> {})));
  }

  private static boolean isSettled(LocalFile local, LocalFile.Stamp stamp, long nowMillis) {
    long changedMillis =
        stamp.changeNanos() == 0
            ? local.modified().toMillis()
            : TimeUnit.NANOSECONDS.toMillis(stamp.changeNanos());
    return Math.abs(nowMillis - changedMillis) > TIME_RESOLUTION_MILLIS;
  }

  /// Returns the action to run with the ETag once `local` has been uploaded. Call this before the
  /// file is read, so that a change during the upload is noticed by the next run.
  public Consumer<String> beforeUpload(LocalFile local) {
    if (verified.isEmpty()) {
      return _ -> {};
    }
    LocalFile.Stamp stamp = local.readStamp();
    return isSettled(local, stamp, clock.currentMillis())
        ? etag -> remember(local, stamp, etag)
        : _ -> {};
  }

  /// Notes that a download has just written the file at `path`.
  public void afterDownload(Path path, Listed stored) {
    if (verified.isPresent()) {
      LocalFile local = LocalFile.link(path);
      remember(local, local.readStamp(), stored.etag());
    }
  }

  private void remember(LocalFile local, LocalFile.Stamp stamp, String etag) {
    verified.ifPresent(it -> it.add(VerifiedFiles.entry(local, stamp, etag)));
  }
}
