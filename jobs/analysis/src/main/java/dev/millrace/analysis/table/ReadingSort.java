package dev.millrace.analysis.table;

import dev.millrace.analysis.io.EncryptedSpool;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.vitals.EvenRows;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Sorts any number of readings (parsed table rows) in bounded memory, by writing sorted runs to
/// encrypted scratch files and merging them (Knuth, volume 3, 5.4). Input that is already in order
/// becomes a single run. Not thread-safe.
///
/// A reading may carry a compact block of the evenly spaced rows that follow it. The block passes
/// through the sort as a unit, unless other rows have to be placed among its rows. The general
/// [dev.millrace.base.ExternalSort] can't split an item while it merges, and it limits its memory
/// by the number of items rather than their size.
final class ReadingSort {
  /// The number of runs that are merged into one while readings are still being added.
  private static final int FAN_IN = 32;

  /// The usual size of the pages in which a run is written and read.
  private static final int PAGE_BYTES = 1 << 15;

  /// If a row is out of order after at least this many ordered rows, it starts a new run directly
  /// instead of being buffered for sorting. This typically happens where the next person's rows
  /// begin.
  private static final int MIN_ORDERED_ROWS = 4096;

  private final Comparator<Reading> order;

  /// Provides the scratch files and the cancellation check.
  private final Output output;

  /// The heap size at which `batch` is sorted and written out.
  private final long memoryBytes;

  /// Readings that arrived out of order, and are waiting to be sorted.
  private final List<Reading> batch = new ArrayList<>();

  private final List<Run> runs = new ArrayList<>();
  private long batchBytes;

  /// The number of rows written straight to the current run. It starts at the threshold, so that
  /// the first row begins a run.
  private long rowsInOrder = MIN_ORDERED_ROWS;

  /// Receives readings in order.
  interface Sink {
    void add(Reading reading) throws IOException;

    /// Receives the block of rows that follow `first`. The sort guarantees that no other row of the
    /// same person has the same time as a row in the block.
    default void addFollowing(Reading first, EvenRows rows) throws IOException {
      for (int i = 0; i < rows.count(); i++) {
        add(first.followingRow(rows, i));
      }
    }
  }

  /// A run of sorted readings, stored in length-prefixed pages. It is written once, and can then be
  /// read any number of times.
  private final class Run implements Sink {
    final EncryptedSpool spool = output.scratch();

    /// 0 for a new run. Merging `FAN_IN` runs of one level gives a run of the next level.
    final int level;

    private ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);

    /// Null while the run is still being written.
    private @Nullable DataInputStream in;

    private long count;
    private long readingsLeft;

    /// The reading that was written or read last.
    @Nullable Reading last;

    Run(int level) {
      this.level = level;
    }

    @Override
    public void add(Reading reading) throws IOException {
      // A reading's size on the heap serves as an upper bound on its encoded size.
      int maxBytes = reading.heapBytes();
      if (page.remaining() < maxBytes) {
        writePage();
        page = maxBytes > page.capacity() ? ByteBuffer.allocate(maxBytes) : page;
      }
      reading.write(page, last);
      count++;
      last = reading;
    }

    private void writePage() throws IOException {
      if (page.position() > 0) {
        new DataOutputStream(spool).writeInt(page.position());
        spool.write(page.array(), 0, page.position());
        page.clear();
      }
    }

    /// Prepares to read from the beginning.
    void rewind() throws IOException {
      if (in == null) {
        writePage();
      }
      page.limit(0);
      in = new DataInputStream(spool.read());
      readingsLeft = count;
    }

    /// Reads the next reading into `last`. False at the end.
    boolean advance() throws IOException {
      if (in == null || readingsLeft == 0) {
        return false;
      }
      if (!page.hasRemaining()) {
        // Read the next page's length, make it the buffer's limit, and read that many bytes.
        in.readFully(page.array(), 0, page.clear().limit(in.readInt()).limit());
      }
      last = Reading.read(page, last);
      readingsLeft--;
      return true;
    }

    /// While the run is being written, its last reading. During a merge, the next one to emit.
    Reading head() {
      return Objects.requireNonNull(last);
    }
  }

  ReadingSort(Comparator<Reading> order, Output output, long memoryBytes) {
    this.order = order;
    this.output = output;
    this.memoryBytes = memoryBytes;
  }

  void add(Reading reading) throws IOException {
    // Write rows that are already in order straight to the last run. Keeping them on the heap would
    // only make the garbage collector copy them.
    boolean inOrder =
        batch.isEmpty() && !runs.isEmpty() && order.compare(runs.getLast().head(), reading) <= 0;
    // After a long ordered stretch, expect another one, and start a new run with this row. After a
    // short one, the input is probably unordered, so the row goes into `batch` to be sorted.
    if (!inOrder && rowsInOrder >= MIN_ORDERED_ROWS) {
      mergeFullLevels();
      runs.add(new Run(0));
      rowsInOrder = 0;
      inOrder = true;
    }
    EvenRows following = reading.following();
    if (inOrder) {
      runs.getLast().add(reading);
      rowsInOrder += following == null ? 1 : 1 + following.count();
    } else if (following != null) {
      // An out-of-order block is taken apart, and its rows are added one by one.
      emit(reading, this::add);
    } else {
      batch.add(reading);
      batchBytes += reading.heapBytes();
      if (batchBytes >= memoryBytes) {
        spill();
      }
    }
  }

  /// Passes a reading to `sink` on its own, and then its block of following rows, if it has one.
  private static void emit(Reading reading, Sink sink) throws IOException {
    EvenRows following = reading.following();
    sink.add(following == null ? reading : reading.withFollowing(null));
    if (following != null) {
      sink.addFollowing(reading, following);
    }
  }

  /// Emits the head of a run, and returns whether the run has more readings. The head's block of
  /// following rows is emitted with it, unless the head of another run falls among them. A run's
  /// *head* is its next reading to be merged.
  ///
  /// @param other the run with the smallest head among the other runs, or null if none is left
  private static boolean emitHead(Run run, @Nullable Run other, Sink sink) throws IOException {
    Reading head = run.head();
    EvenRows rows = head.following();
    if (rows != null
        && other != null
        && other.head().person().equals(head.person())
        && other.head().micros() <= rows.micros(rows.count() - 1)) {
      // Emit only the head. The block's first row becomes the new head, and carries the rest.
      sink.add(head.withFollowing(null));
      run.last = head.followingRow(rows, 0).withFollowing(rows.withoutFirst());
      return true;
    }
    emit(head, sink);
    return run.advance();
  }

  /// Sorts the batch and writes it out. It extends the last run if it fits after that run's last
  /// reading, and starts a new run otherwise.
  private void spill() throws IOException {
    batch.sort(order);
    Reading last = runs.isEmpty() ? null : runs.getLast().last;
    if (last == null || order.compare(last, batch.getFirst()) > 0) {
      mergeFullLevels();
      runs.add(new Run(0));
    }
    for (Reading reading : batch) {
      runs.getLast().add(reading);
    }
    batch.clear();
    batchBytes = 0;
  }

  /// While the last `FAN_IN` runs all have the same level, merges them into one. Levels never
  /// increase along `runs`, so it is enough to compare the first and the last of those runs.
  private void mergeFullLevels() throws IOException {
    while (runs.size() >= FAN_IN && runs.get(runs.size() - FAN_IN).level == runs.getLast().level) {
      Run merged = new Run(runs.getLast().level + 1);
      List<Run> full = runs.subList(runs.size() - FAN_IN, runs.size());
      merge(full, merged);
      discard(full);
      runs.add(merged);
    }
  }

  /// Passes all readings on, in order. None may be added afterwards.
  void forEach(Sink sink) throws IOException {
    if (!batch.isEmpty()) {
      spill();
    }
    merge(runs, sink);
  }

  /// Passes all readings on, in order, and then discards them.
  void finish(Sink sink) throws IOException {
    forEach(sink);
    discard();
  }

  void discard() throws IOException {
    discard(runs);
  }

  private static void discard(List<Run> sources) throws IOException {
    for (Run run : sources) {
      run.spool.discard();
    }
    sources.clear();
  }

  private void merge(List<Run> sources, Sink sink) throws IOException {
    PriorityQueue<Run> heads = new PriorityQueue<>(Comparator.comparing(Run::head, order));
    for (Run run : sources) {
      run.rewind();
      if (run.advance()) {
        heads.add(run);
      }
    }
    // `run` has the smallest head. It stays out of the queue for as long as that remains true,
    // which saves most queue operations when the runs hardly overlap.
    Run run = heads.poll();
    for (long done = 0; run != null; done++) {
      if (done % 128 == 0) {
        output.checkCancelled();
      }
      if (!emitHead(run, heads.peek(), sink)) {
        run = heads.poll();
      } else if (!heads.isEmpty() && order.compare(run.head(), heads.element().head()) > 0) {
        heads.add(run);
        run = heads.poll();
      }
    }
  }
}
