package dev.millrace.backup.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;

/// Writes index files. Each contains the tables of contents of several packs, so that a reader
/// doesn't have to open every pack. Thread-safe.
public final class IndexWriter {

  static final String FOLDER = "index";

  private static final int FILE_BYTES = 1 << 20;

  /// After an interruption, at most this many packs must be read to learn what they hold.
  private static final int MAX_PACKS = 128;

  private final Repository repository;

  @GuardedBy("this")
  private final ByteArrayOutputStream tables = new ByteArrayOutputStream();

  @GuardedBy("this")
  private int packs;

  public IndexWriter(Repository repository) {
    this.repository = repository;
  }

  /// Adds a pack that is durable.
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
