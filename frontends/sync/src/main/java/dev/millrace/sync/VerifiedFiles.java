package dev.millrace.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Digests;
import dev.millrace.base.PrivateFile;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.LongStream;

/// Remembers which local files an earlier `sync` found equal to stored content, so that they
/// needn't be read again. Thread-safe.
///
/// An entry is a 64-bit hash of a file's path, size, modification time, change time and inode, and
/// of the stored ETag. A change to any of them makes the file unknown. The state file is a sorted
/// array of these hashes. It is only a cache: losing it costs one more read of each file.
public final class VerifiedFiles {
  /// Limits the state file to 64 MB. Further files are read on every run.
  private static final int MAX_FILES = 8_000_000;

  private final Path file;
  private final long[] earlier;

  @GuardedBy("this")
  private final LongStream.Builder current = LongStream.builder();

  @GuardedBy("this")
  private int count;

  public VerifiedFiles(Path home, Path local, Destination stored) {
    this.file = StateFiles.of(home, local, stored, "-verified.bin");
    this.earlier = read(file);
  }

  private static long[] read(Path file) {
    try {
      LongBuffer saved = ByteBuffer.wrap(Files.readAllBytes(file)).asLongBuffer();
      long[] entries = new long[saved.remaining()];
      saved.get(entries);
      return entries;
    } catch (IOException _) {
      return new long[0];
    }
  }

  static long entry(LocalFile local, LocalFile.Stamp stamp, String etag) {
    String text =
        String.join(
            "\n",
            PathNames.shown(local.path()),
            local.sizeBytes() + " " + local.modified(),
            stamp.inode() + " " + stamp.changeNanos(),
            etag);
    return ByteBuffer.wrap(Digests.sha256().digest(text.getBytes(UTF_8))).getLong();
  }

  boolean contains(long entry) {
    return Arrays.binarySearch(earlier, entry) >= 0;
  }

  synchronized void add(long entry) {
    if (count < MAX_FILES) {
      count++;
      current.add(entry);
    }
  }

  /// Saves the entries that were added. Call it once, at the end of a run.
  ///
  /// @param sawAllFiles whether the run covered the whole folder. If not, earlier entries are kept
  public synchronized void save(boolean sawAllFiles) {
    long[] entries =
        LongStream.concat(
                current.build(), sawAllFiles ? LongStream.empty() : Arrays.stream(earlier))
            .limit(MAX_FILES)
            .sorted()
            .toArray();
    LongBuffer distinct = LongBuffer.wrap(entries);
    for (int i = 0; i < entries.length; i++) {
      if (i == 0 || entries[i] != entries[i - 1]) {
        distinct.put(entries[i]);
      }
    }
    if (distinct.flip().equals(LongBuffer.wrap(earlier))) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(distinct.remaining() * Long.BYTES);
    bytes.asLongBuffer().put(distinct);
    try {
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      PrivateFile.replace(file, bytes.array());
    } catch (IOException _) {
      // The home may be read-only. The next run then reads the files again.
    }
  }
}
