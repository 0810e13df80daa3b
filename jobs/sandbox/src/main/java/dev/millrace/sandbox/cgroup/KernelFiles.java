package dev.millrace.sandbox.cgroup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Quietly;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Repeatedly reads small files in `/proc` and in cgroups. It keeps them open, because opening
/// costs several times as much as reading. Thread-safe.
public final class KernelFiles implements Closeable {
  @GuardedBy("this")
  private final Map<Path, RandomAccessFile> open = new HashMap<>();

  @GuardedBy("this")
  private final byte[] buffer = new byte[4096];

  @GuardedBy("this")
  private boolean closed;

  /// The current text of a file, up to 4 KiB.
  public synchronized String read(Path path) throws IOException {
    if (closed) {
      return Files.readString(path);
    }
    RandomAccessFile file = open.get(path);
    if (file == null) {
      // NOLINT: not a FileChannel, because a thread interrupt would close it
      file = new RandomAccessFile(path.toFile(), "r");
      open.put(path, file);
    }
    file.seek(0);
    return new String(buffer, 0, Math.max(0, file.read(buffer)), UTF_8);
  }

  /// Reads a file that holds a single number, like [CgroupFiles#number(Path)]. Returns 0 if the
  /// file can't be read or holds something else, such as `max`.
  long number(Path path) {
    return CgroupFiles.parse(readOrEmpty(path).strip());
  }

  /// Reads the number with the given name from a file of names and values, like
  /// [CgroupFiles#number(Path, String)]. Returns 0 if there is no such number.
  long number(Path path, String name) {
    return CgroupFiles.parse(readOrEmpty(path), name);
  }

  String readOrEmpty(Path path) {
    try {
      return read(path);
    } catch (IOException _) {
      return ""; // the group is gone, or this kernel has no such file
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    open.values().forEach(Quietly::close);
    open.clear();
  }
}
