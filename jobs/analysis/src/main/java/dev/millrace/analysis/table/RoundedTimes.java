package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.SampleClock;
import dev.millrace.analysis.vitals.Cells;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Distinguishes duplicate rows from samples that happen to be equal, in a table whose timestamps
/// may be rounded. Not thread-safe. See `docs/design/analysis.md`.
///
/// If timestamps are rounded, several genuine samples can have the same time and the same value.
/// Such a row can be told from a duplicate only by counting rows. Each timestamp covers the
/// interval from halfway to the previous timestamp until halfway to the next, and the sampling rate
/// gives the number of samples that fit in it.
///
/// The *surplus* is the running total of the rows seen minus the samples that fit. Without
/// duplicates, it stays below one. A row that repeats another's time and values is *held back*
/// until the surplus decides it. It is a duplicate if the surplus exceeds one, and a sample if the
/// surplus returns to zero.
///
/// For example, at 250 Hz with times rounded to 10 ms, 2.5 samples fit in each timestamp. The rows
/// `7, 7, 8` at one timestamp leave a surplus of 0.5. If the next timestamp has two rows, the
/// surplus returns to zero and both 7s are kept. The rows `7, 7, 8, 9` would leave a surplus of
/// 1.5, so the second 7 would be dropped.
final class RoundedTimes implements ReadingSort.Sink {
  /// Once the pending rows take more memory than this, any that are undecided count as samples.
  private static final long MAX_WAITING_BYTES = 4 << 20;

  /// Rows that are more than this many lines apart come from different parts of the file, such as
  /// two overlapping exports.
  private static final int NEAR_LINES = 4;

  /// The surplus can be exactly one without any duplicate, if the recorder rounds times that lie
  /// halfway between two timestamps alternately up and down. If it stays at one for more than this
  /// many timestamps, a held-back row is treated as a duplicate.
  private static final int MAX_TIES = 32;

  private static final double TOLERANCE = 1e-6;

  private enum Verdict {
    SAMPLE,
    DUPLICATE,
    /// The row's time is exact, so `Duplicates` decides, by comparing it with the other rows that
    /// have the same time and labels, as it does in any other table.
    BY_KEY
  }

  private static final class Entry {
    final Reading row;

    /// The line number of the earlier row that this one equals, if there is one.
    long equalLine;

    Verdict verdict = Verdict.SAMPLE;

    Entry(Reading row) {
      this.row = row;
    }
  }

  private final SampleClock clock;
  private final boolean steadyRate;

  /// The next step of the pipeline, which receives every row along with its verdict.
  private final Duplicates duplicates;

  private final List<Entry> rowsOfTimestamp = new ArrayList<>();

  /// The rows of earlier timestamps that haven't been emitted. They are emitted in order, so they
  /// all wait until the held-back rows among them have been decided.
  private final List<Entry> waiting = new ArrayList<>();

  /// The held-back rows. Each counts as a sample unless the surplus shows that it is a duplicate.
  private final Deque<Entry> possibleDuplicates = new ArrayDeque<>();

  private long waitingBytes;
  private long stepMicros;
  private double surplus;

  /// The number of consecutive timestamps after which the surplus was at least one.
  private int ties;

  /// @param steadyRate whether the sampling rate is steady and high enough for a waveform. If not,
  ///   only rows from a different part of the file count as duplicates
  RoundedTimes(SampleClock clock, boolean steadyRate, Duplicates duplicates) {
    this.steadyRate = steadyRate;
    this.clock = clock;
    this.duplicates = duplicates;
    this.stepMicros = clock.stepMicros();
  }

  @Override
  public void add(Reading row) throws IOException {
    if (!rowsOfTimestamp.isEmpty()) {
      Reading last = rowsOfTimestamp.getLast().row;
      if (!last.labels().equals(row.labels()) || last.stretch() != row.stretch()) {
        // Start afresh: the row is from another series (its `labels` differ), or the recorder's
        // clock was set back (which begins a new `stretch`).
        finish();
      } else if (last.micros() != row.micros()) {
        // A new timestamp ends the previous one. No samples are expected during a gap in the
        // recording, so the last regular step is used in place of the gap's length.
        long step = row.micros() - last.micros();
        endTimestamp(clock.isGap(step, stepMicros, rowsOfTimestamp.size()) ? stepMicros : step);
      } else if (waitingBytes > 2 * MAX_WAITING_BYTES) {
        // One timestamp has too many rows to hold in memory.
        finish();
      }
    }
    rowsOfTimestamp.add(new Entry(row));
    waitingBytes += row.heapBytes();
  }

  /// Decides and emits all pending rows.
  void finish() throws IOException {
    if (!rowsOfTimestamp.isEmpty()) {
      // No later timestamp can resolve a surplus of exactly one, so treat it as having lasted.
      ties = MAX_TIES;
      endTimestamp(stepMicros);
    }
    emitWaitingRows();
    surplus = 0;
  }

  /// Updates the surplus with the rows of the current timestamp, and decides as many held-back rows
  /// as possible. `stepMicros` is the distance from the previous timestamp, and `nextStepMicros`
  /// the distance to the next.
  private void endTimestamp(long nextStepMicros) throws IOException {
    double expectedSamples = clock.samplesIn(stepMicros + nextStepMicros) / 2;
    stepMicros = nextStepMicros;
    // If exactly one sample fits in the timestamp, its time hasn't been rounded.
    if (steadyRate && Math.abs(expectedSamples - 1) < 0.001) {
      rowsOfTimestamp.forEach(entry -> entry.verdict = Verdict.BY_KEY);
    } else {
      // A single row can't equal another, so it needs no comparison.
      surplus += (rowsOfTimestamp.size() == 1 ? 1 : markEqualRows()) - expectedSamples;
    }
    waiting.addAll(rowsOfTimestamp);
    rowsOfTimestamp.clear();
    // Drop held-back rows while the surplus is above one. After more than `MAX_TIES` timestamps in
    // a row with a surplus of one, a surplus of exactly one is enough.
    ties = surplus > 1 - TOLERANCE ? ties + 1 : 0;
    while (!possibleDuplicates.isEmpty()
        && surplus > 1 + (ties > MAX_TIES ? -TOLERANCE : TOLERANCE)) {
      possibleDuplicates.removeLast().verdict = Verdict.DUPLICATE;
      surplus--;
    }
    // Missing rows, and extra rows that aren't duplicates, must not carry over to later timestamps.
    surplus = Math.clamp(surplus, 0, 1);
    if (possibleDuplicates.isEmpty() || surplus < TOLERANCE || waitingBytes > MAX_WAITING_BYTES) {
      emitWaitingRows();
    }
  }

  /// Finds the rows of the current timestamp that equal an earlier one. Those from a different part
  /// of the file are marked as duplicates, and the others are held back if the rate is steady.
  /// Returns the number of rows that may still be samples.
  private int markEqualRows() {
    Map<List<Cells.Cell>, Long> lines = new HashMap<>();
    long lastLine = rowsOfTimestamp.getFirst().row.line();
    boolean fromOtherPartOfFile = false;
    int samples = 0;
    for (Entry entry : rowsOfTimestamp) {
      fromOtherPartOfFile |= entry.row.line() - lastLine > NEAR_LINES;
      lastLine = entry.row.line();
      Long equal = lines.put(duplicates.comparedCells(entry.row), lastLine);
      if (equal != null) {
        entry.equalLine = equal;
        if (fromOtherPartOfFile) {
          entry.verdict = Verdict.DUPLICATE;
          continue;
        }
        if (steadyRate) {
          possibleDuplicates.add(entry);
        }
      }
      samples++;
    }
    return samples;
  }

  private void emitWaitingRows() throws IOException {
    for (Entry entry : waiting) {
      switch (entry.verdict) {
        case SAMPLE -> duplicates.addSample(entry.row);
        case DUPLICATE -> duplicates.addDuplicate(entry.row, entry.equalLine);
        case BY_KEY -> duplicates.add(entry.row);
      }
    }
    waiting.clear();
    possibleDuplicates.clear();
    waitingBytes = 0;
  }
}
