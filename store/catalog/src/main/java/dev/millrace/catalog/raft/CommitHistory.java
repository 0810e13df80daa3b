package dev.millrace.catalog.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.wire.peer.MasterCalls.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records which Raft log entries this master knows to be committed. Ratis (the Raft library)
/// forgets this on a restart, and would then let a leader overwrite those entries. Thread-safe.
///
/// There is one [Run] for each recent term. It holds the range of indexes committed in that term,
/// and their *author*, which identifies the leader's process. Raft normally has one leader per
/// term, but there can be two if a master's files were rolled back, so that it voted twice. The
/// author reveals that. Entries without commands have `NO_AUTHOR`.
///
/// The file is a ring of 64-byte big-endian records, one for each run:
///
/// ```
/// | first index u64 | last index u64 | term u64 | author u64 | zeros | CRC32C u32 |
/// ```
///
/// An entry is recorded before its caller gets a response, so the record survives `kill -9`. It
/// survives a power cut after the next [#sync]. A missing or damaged record only means that less is
/// known.
final class CommitHistory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitHistory.class);

  static final int MAX_RUNS = 1024;
  private static final int RECORD_BYTES = 64;
  private static final int CRC_OFFSET = RECORD_BYTES - Integer.BYTES;

  private final Path path;

  /// The known runs, oldest first.
  @GuardedBy("this")
  private final List<Run> runs = new ArrayList<>();

  /// The position of the newest run in the ring, or -1 if there is none.
  @GuardedBy("this")
  private int slot = -1;

  @GuardedBy("this")
  private @Nullable RandomAccessFile file;

  @GuardedBy("this")
  private boolean unsynced;

  /// Whether the last write or sync failed, so that a series of failures is logged only once.
  @GuardedBy("this")
  private boolean failing;

  /// Reads the history in a master's Raft folder. Nothing is written before the first entry.
  CommitHistory(Path raft) {
    path = raft.resolve("committed");
    byte[] bytes;
    try {
      bytes = Files.exists(path) ? Files.readAllBytes(path) : new byte[0];
    } catch (IOException e) {
      throw CatalogFiles.failure(path, e);
    }
    long newest = -1;
    for (int i = 0; i < Math.min(MAX_RUNS, bytes.length / RECORD_BYTES); i++) {
      ByteBuffer in = ByteBuffer.wrap(bytes, i * RECORD_BYTES, RECORD_BYTES).slice();
      if (in.getInt(CRC_OFFSET) == checksum(in)) {
        Run run = new Run(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        runs.add(run);
        if (run.last() > newest) {
          newest = run.last();
          slot = i;
        }
      }
    }
    runs.sort(Comparator.comparingLong(Run::first));
  }

  private static int checksum(ByteBuffer record) {
    CRC32C crc = new CRC32C();
    crc.update(record.slice(0, CRC_OFFSET));
    return (int) crc.getValue();
  }

  /// Returns a run that covers a single entry. Its author is the random id of the Raft client in
  /// the leader's process.
  static Run runOf(LogEntryProto entry) {
    ByteBuffer client = entry.getStateMachineLogEntry().getClientId().asReadOnlyByteBuffer();
    long author = client.remaining() < Long.BYTES ? Run.NO_AUTHOR : client.getLong();
    return new Run(entry.getIndex(), entry.getIndex(), entry.getTerm(), author);
  }

  /// Records a committed entry, unless it is already known. A failure to write is only logged.
  synchronized void add(Run entry) {
    if (!runs.isEmpty() && entry.last() <= runs.getLast().last()) {
      return;
    }
    // Extend the newest run if it is from the same term. Otherwise, start a run in the next slot.
    Run run = entry;
    if (!runs.isEmpty() && runs.getLast().term() == entry.term()) {
      Run begun = runs.removeLast();
      long author = begun.author() == Run.NO_AUTHOR ? entry.author() : begun.author();
      run = new Run(begun.first(), entry.last(), entry.term(), author);
    } else {
      slot = (slot + 1) % MAX_RUNS;
    }
    runs.add(run);
    if (runs.size() > MAX_RUNS) {
      runs.removeFirst();
    }
    write(run);
  }

  @GuardedBy("this")
  private void write(Run run) {
    ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
    record.putLong(run.first()).putLong(run.last()).putLong(run.term()).putLong(run.author());
    record.putInt(CRC_OFFSET, checksum(record));
    try {
      if (file == null) {
        // Avoid a FileChannel, because an interrupt of Ratis' thread would close it.
        file = new RandomAccessFile(path.toFile(), "rw");
      }
      file.seek((long) slot * RECORD_BYTES);
      file.write(record.array());
      unsynced = true;
      failing = false;
    } catch (IOException e) {
      failed(e);
    }
  }

  private synchronized void failed(IOException e) {
    if (!failing) {
      LOG.warn("event=master-history-not-written reason=\"{}\"", e.toString());
    }
    failing = true;
  }

  synchronized List<Run> runs() {
    return List.copyOf(runs);
  }

  /// Whether a log that contains the run `other` must be missing an entry that was committed here.
  /// The test relies on two facts: terms never decrease along a log, and each term has a single
  /// author. For example, if index 10 was committed here in term 3, no consistent log can have a
  /// term 4 entry at index 9.
  synchronized boolean contradicts(Run other) {
    for (Run committedRun : runs.reversed()) {
      if (committedRun.term() < other.term()) {
        // A run from an earlier term must end before `other` begins. The remaining runs end even
        // earlier, so they need no check.
        return committedRun.last() >= other.first();
      }
      boolean twoAuthors =
          committedRun.author() != other.author()
              && committedRun.author() != Run.NO_AUTHOR
              && other.author() != Run.NO_AUTHOR;
      // In the same term, the authors must agree. If the committed run is from a later term, it
      // must begin after `other` ends.
      if (committedRun.term() == other.term() ? twoAuthors : other.last() >= committedRun.first()) {
        return true;
      }
    }
    return false;
  }

  /// Makes the recorded entries durable, without blocking [#add].
  void sync() {
    RandomAccessFile written;
    synchronized (this) {
      written = unsynced ? file : null;
      unsynced = false;
    }
    try {
      if (written != null) {
        written.getFD().sync();
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  @Override
  public synchronized void close() {
    sync();
    try (RandomAccessFile _ = file) {
      file = null;
    } catch (IOException e) {
      failed(e);
    }
  }
}
