package dev.millrace.backup.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;

/// Writes a backup's index files. Each contains the tables of contents of several [Pack]s (the
/// files that hold the backed-up data), so that a reader doesn't have to open every pack.
/// Thread-safe.
public final class IndexWriter {

  static final String FOLDER = "index";

  private static final int FILE_BYTES = 1 << 20;

  /// The maximum number of packs per index file. After an interruption, at most this many packs are
  /// unindexed and must be read to learn what they hold.
  private static final int MAX_PACKS = 128;

  private final Repository repository;

  @GuardedBy("this")
  private final ByteArrayOutputStream tables = new ByteArrayOutputStream();

  @GuardedBy("this")
  private int packs;

  public IndexWriter(Repository repository) {
    this.repository = repository;
  }

  /// Adds a pack to the index. The pack must already be stored durably.
  public synchronized void add(Pack pack) {
    tables.writeBytes(pack.encode());
    if (++packs == MAX_PACKS || tables.size() >= FILE_BYTES) {
      flush();
    }
  }

  public synchronized void flush() {
    if (packs > 0) {
      repository.write(FOLDER + "/" + Ids.random(), tables.toByteArray());
      tables.reset();
      packs = 0;
    }
  }
}
