package dev.millrace.client.archive;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.Missing;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// The files under a prefix as a ZIP archive that is written while it is sent. It holds the
/// versions that were current when the folder was listed, uncompressed, under their paths below the
/// prefix. No name is absolute or contains `..`. Belongs to one thread, which must close it.
public final class FolderZip implements AutoCloseable {
  /// The directory at the end of an archive stays in memory until it is written. A file counts as
  /// its key plus this overhead.
  private static final int ENTRY_CHARS = 100;

  /// Enough for 100,000 files with keys of 100 characters.
  private static final int ARCHIVE_CHARS = 20_000_000;

  /// For all archives of this process.
  private static final Semaphore MEMORY = new Semaphore(ARCHIVE_CHARS * 3 / 2);

  private static final int BUFFER_BYTES = 64 << 10;

  private record Member(ObjectKey key, VersionId version, long modifiedMillis) {}

  private final Files files;
  private final BucketName bucket;
  private final String prefix;
  private final List<Member> members = new ArrayList<>();
  private int reservedChars;

  private FolderZip(Files files, BucketName bucket, String prefix) {
    this.files = files;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  /// Lists the folder.
  ///
  /// @param prefix empty, or with a `/` at its end
  /// @throws MillraceException NO_SUCH_KEY when it has no files, TOO_LARGE when it has too many,
  ///   BUSY while other large archives are being written
  public static FolderZip of(Files files, BucketName bucket, String prefix) {
    FolderZip zip = new FolderZip(files, bucket, prefix);
    try {
      zip.list();
      return zip;
    } catch (RuntimeException e) {
      zip.close();
      throw e;
    }
  }

  private void list() {
    Optional<ListRequest> next = Optional.of(ListRequest.all(bucket, prefix));
    while (next.isPresent()) {
      ListPage page = files.list(next.get());
      for (Listed listed : page.entries()) {
        // S3 tools mark a folder by an empty object.
        if (listed.sizeBytes() > 0 || !listed.key().value().endsWith("/")) {
          reserve(ENTRY_CHARS + listed.key().value().length());
          long modified =
              listed.file().modified().map(Instant::toEpochMilli).orElse(listed.createdMillis());
          members.add(new Member(listed.key(), listed.version(), modified));
        }
      }
      next = page.next().map(next.get()::from);
    }
    if (members.isEmpty()) {
      throw Missing.prefix(Text.printable(bucket + "/" + prefix), bucket);
    }
  }

  private void reserve(int chars) {
    if (reservedChars + chars > ARCHIVE_CHARS) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "folder: too many files for one ZIP archive: download its subfolders one by one");
    }
    if (!MEMORY.tryAcquire(chars)) {
      throw new MillraceException(
          ErrorCode.BUSY, "ZIP archive: other large ones are being sent: try again later");
    }
    reservedChars += chars;
  }

  /// Writes the archive to `sink`, which is not closed. After a failure the archive lacks its
  /// directory, so that no program takes it for complete.
  ///
  /// @throws MillraceException as [Files#get]
  public void writeTo(OutputStream sink) {
    List<String> names =
        EntryNames.of(
            members.stream().map(m -> m.key().value().substring(prefix.length())).toList());
    Archive zip = new Archive(new BufferedOutputStream(sink, BUFFER_BYTES));
    try {
      for (int i = 0; i < members.size(); i++) {
        Member member = members.get(i);
        ZipEntry entry = new ZipEntry(names.get(i));
        entry.setTime(member.modifiedMillis());
        zip.putNextEntry(entry);
        files.get(
            new ObjectRef(bucket, member.key(), Optional.of(member.version())),
            ByteRange.whole(),
            zip);
        zip.closeEntry();
      }
      zip.finish();
      zip.flush();
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "ZIP archive: " + e.getMessage() + ": download it again", e);
    } finally {
      zip.release();
    }
  }

  @Override
  public void close() {
    MEMORY.release(reservedChars);
    reservedChars = 0;
  }

  /// Its `close` would write the directory, also after a failure.
  private static final class Archive extends ZipOutputStream {
    Archive(OutputStream sink) {
      super(sink);
      buf = new byte[BUFFER_BYTES];
      setLevel(Deflater.NO_COMPRESSION);
    }

    void release() {
      def.end();
    }
  }
}
