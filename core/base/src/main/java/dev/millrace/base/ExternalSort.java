package dev.millrace.base;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Sorts more items than fit into memory. Items that are equal keep the order in which they were
/// added. Not thread-safe.
///
/// Up to 10,000 items stay in memory. Each full batch is sorted and written to an
/// [EncryptedTempFile], which is called a *run*. Whenever there are 64 runs of the same size, they
/// are merged into one larger run. [#sorted] merges the remaining runs with the items in memory.
/// Errors in reading or writing these files are thrown as IO_ERROR.
public final class ExternalSort<T> implements AutoCloseable {
  private static final int BATCH_ITEMS = 10_000;
  private static final int MERGED_RUNS = 64;
  private static final int BUFFER_BYTES = (int) (16 * ByteUnits.KIB);

  /// Writes an item to a temporary file, and reads it back.
  public interface Codec<T> {
    void write(T item, DataOutput out) throws IOException;

    T read(DataInput in) throws IOException;
  }

  /// A sorted run in a temporary file, whose `level` is the number of times that its items have
  /// been merged.
  private record Run(EncryptedTempFile file, long items, int level) {}

  /// The next item from one of the sorted inputs of a merge, and the index of that input.
  private record Head<T>(T item, int source) {}

  private final Comparator<? super T> order;
  private final Codec<T> codec;
  private final Path folder;
  private final int batchItems;
  private final List<T> batch = new ArrayList<>();
  private boolean batchSorted;

  /// The sorted runs, oldest first.
  private final List<Run> runs = new ArrayList<>();

  /// Sorts in the system's folder for temporary files.
  public ExternalSort(Comparator<? super T> order, Codec<T> codec) {
    this(order, codec, EncryptedTempFile.systemFolder());
  }

  /// Sorts in `folder`, which must exist.
  public ExternalSort(Comparator<? super T> order, Codec<T> codec, Path folder) {
    this(order, codec, folder, BATCH_ITEMS);
  }

  ExternalSort(Comparator<? super T> order, Codec<T> codec, Path folder, int batchItems) {
    this.order = order;
    this.codec = codec;
    this.folder = folder;
    this.batchItems = batchItems;
  }

  public void add(T item) {
    batch.add(item);
    batchSorted = false;
    if (batch.size() < batchItems) {
      return;
    }
    batch.sort(order);
    runs.add(write(batch.iterator(), /* level= */ 0));
    batch.clear();
    // Merge the newest 64 runs while they all have the same level. Levels never rise from older
    // runs to newer ones, so it is enough to compare the first and last of the 64.
    while (runs.size() >= MERGED_RUNS
        && runs.get(runs.size() - MERGED_RUNS).level() == runs.getLast().level()) {
      List<Run> small = runs.subList(runs.size() - MERGED_RUNS, runs.size());
      Run merged = write(merge(small, List.of()), runs.getLast().level() + 1);
      // `small` is a view of `runs`, so this also removes the 64 runs from that list.
      close(small);
      runs.add(merged);
    }
  }

  /// Returns the items in sorted order. They can be streamed any number of times, even
  /// concurrently, as long as no item is added.
  public Stream<T> sorted() {
    if (!batchSorted) {
      batch.sort(order);
      batchSorted = true;
    }
    return runs.isEmpty()
        ? batch.stream()
        : StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(merge(runs, batch), Spliterator.ORDERED),
            /* parallel= */ false);
  }

  private Run write(Iterator<T> items, int level) {
    try {
      EncryptedTempFile file = EncryptedTempFile.create(folder);
      Run run = null;
      try {
        var out = new DataOutputStream(new BufferedOutputStream(file.output(), BUFFER_BYTES));
        long count = 0;
        for (; items.hasNext(); count++) {
          codec.write(items.next(), out);
        }
        out.flush();
        run = new Run(file, count, level);
        return run;
      } finally {
        if (run == null) {
          file.close();
        }
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Lazily merges sorted runs with a sorted batch that is still in memory. Among equal items, the
  /// one from the older input comes first, which keeps the sort stable.
  private Iterator<T> merge(List<Run> older, List<T> newest) {
    List<Iterator<T>> sources = new ArrayList<>();
    older.forEach(run -> sources.add(read(run)));
    sources.add(newest.iterator());
    var heads =
        new PriorityQueue<Head<T>>(
            Comparator.<Head<T>, T>comparing(Head::item, order).thenComparingInt(Head::source));
    IntConsumer advance =
        source -> {
          if (sources.get(source).hasNext()) {
            heads.add(new Head<>(sources.get(source).next(), source));
          }
        };
    IntStream.range(0, sources.size()).forEach(advance);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !heads.isEmpty();
      }

      @Override
      public T next() {
        Head<T> head = heads.remove();
        advance.accept(head.source());
        return head.item();
      }
    };
  }

  private Iterator<T> read(Run run) {
    var in = new DataInputStream(new BufferedInputStream(run.file().input(), BUFFER_BYTES));
    return LongStream.range(0, run.items())
        .mapToObj(_ -> {
          try {
            return codec.read(in);
          } catch (IOException e) {
            throw failed(e);
          }
        })
        .iterator();
  }

  private MillraceException failed(IOException cause) {
    return new MillraceException(
        ErrorCode.IO_ERROR,
        "temporary file in %s: %s: make sure that the folder can be written and has free space"
            .formatted(folder, cause),
        cause);
  }

  /// Frees the runs' files, and empties the list.
  private static void close(List<Run> closed) {
    closed.forEach(run -> run.file().close());
    closed.clear();
  }

  /// Frees the temporary files.
  @Override
  public void close() {
    close(runs);
  }
}
