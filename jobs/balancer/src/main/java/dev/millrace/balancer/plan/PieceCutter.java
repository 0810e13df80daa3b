package dev.millrace.balancer.plan;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import dev.millrace.plugin.Split;
import dev.millrace.program.InputLayout;
import dev.millrace.program.Piece;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Divides a job's input into *pieces*, each of which is processed by one task. The input files are
/// treated as one concatenated range of bytes.
///
/// It uses guided self-scheduling (Polychronopoulos and Kuck, 1987): the size of each piece is a
/// quarter of the remaining input divided by the number of *slots* (tasks that can run at once),
/// kept between a minimum and a maximum. Large pieces therefore come first and small ones last, and
/// all slots finish at about the same time. For example, with two slots and a minimum of 8 MiB, 1
/// GiB is cut into pieces of 128, 64, 64 … 8 MiB (the formula gives 112 MiB for the second piece,
/// which the alignment below rounds down). [PieceSizes] can also ask for small pieces at the start.
///
/// The end of a piece is aligned, counting from the start of its input. A large piece ends on a run
/// boundary (a *run* is 64 MiB of a file that is stored on the same nodes). A smaller piece ends on
/// the boundary of an 8 MiB chunk or a 128 KiB frame. If an input ends near the planned end of a
/// piece, the piece ends there instead.
///
/// Up to 1,000 small inputs are packed into one piece. If the job's whole input is empty, it
/// becomes one piece.
public final class PieceCutter {
  /// The largest piece, except for an input that can't be cut.
  public static final long MAX_BYTES = 256 * ByteUnits.MIB;

  /// The smallest piece, unless the job's program specifies its own minimum.
  public static final long MIN_BYTES = ByteUnits.MIB;

  /// The maximum number of non-empty inputs in one piece. This bounds the size of a piece's state.
  public static final int PACKED_INPUTS = 1000;

  /// A limit for pieces that workers report as already started. Such a piece is ignored if its task
  /// number is more than this far beyond the last finished task, because every skipped task number
  /// costs memory.
  static final int MAX_TASKS_AHEAD = 1 << 16;

  private static final int PIECES_PER_SLOT = 4;

  /// If a program's cost is unknown, the job begins with one small *probe* piece per slot. The
  /// first probe piece is the smallest, and the others are this many times larger, because startup
  /// cost can't be measured from pieces of a single size.
  private static final int PROBE_FACTOR = 4;

  private final InputLayout layout;

  /// Whether the program needs each input in one piece, so that cuts may only fall between inputs.
  private final boolean wholeInputs;

  private final long minPieceBytes;
  private final long maxPieceBytes;
  private final int slots;

  /// The size limit for the job's first piece.
  private final long firstBytes;

  /// How many pieces at the start of the job are kept small: one per slot when probing, or else 1.
  private final int firstPieces;

  private final boolean withinRuns;
  private final int packedInputs;

  /// @param layout the inputs to cut. A main input and its companion files count as one input, and
  ///   so do all inputs of a program that reads them together
  /// @param split where the program allows its input to be cut
  /// @param slots how many tasks can run at once
  /// @param sizes the preferred piece sizes, which are raised to the split's minimum
  /// @param withinRuns whether a piece that begins in a run must end in it, so that one node holds
  ///   all of it. This is ignored if the minimum piece size is larger than a run
  /// @param packedInputs the maximum number of non-empty inputs in one piece
  public PieceCutter(
      InputLayout layout,
      Split split,
      int slots,
      PieceSizes sizes,
      boolean withinRuns,
      int packedInputs) {
    this.packedInputs = packedInputs;
    Check.that(slots > 0, "%d slots", slots);
    this.layout = layout;
    this.slots = slots;
    this.wholeInputs =
        switch (split) {
          case Split.Bytes _, Split.Lines _, Split.Records _ -> false;
          case Split.WholeFile _ -> true;
        };
    long splitMinBytes =
        switch (split) {
          case Split.Bytes bytes -> Math.clamp(bytes.leastBytes(), 1, MAX_BYTES);
          case Split.Lines _, Split.Records _, Split.WholeFile _ -> MIN_BYTES;
        };
    // Choose the minimum piece size from `slotBytes`, which is one slot's share of the input. For
    // example, suppose that the preferred minimum is 32 MiB, and that 4 MiB is still worth a task:
    // - A share of 1 GiB keeps the preferred 32 MiB.
    // - A share of 64 MiB gives 16 MiB, so that each slot gets four pieces.
    // - A share of 8 MiB gives 4 MiB, because a quarter of the share wouldn't be worth a task.
    // - A share of 2 MiB gives 2 MiB, so that each slot still gets a piece.
    long slotBytes = layout.totalBytes() / slots;
    long efficientBytes =
        Math.max(
            Math.min(sizes.minWorthwhileBytes(), slotBytes),
            Math.min(sizes.minBytes(), slotBytes / PIECES_PER_SLOT));
    this.minPieceBytes = Math.clamp(efficientBytes, splitMinBytes, MAX_BYTES);
    this.maxPieceBytes = Math.clamp(sizes.maxBytes(), minPieceBytes, MAX_BYTES);
    this.firstBytes = Math.clamp(sizes.firstBytes(), splitMinBytes, maxPieceBytes);
    this.firstPieces = sizes.probe() ? slots : 1;
    this.withinRuns = withinRuns && minPieceBytes <= Limits.RUN_BYTES;
  }

  /// The pieces of the whole input, in order.
  public List<Piece> cut() {
    return remainingPieces(List.of());
  }

  /// Returns the pieces that are still needed, given the finished pieces in `done`. The finished
  /// and the returned pieces together cover the whole input, with tasks numbered in byte order.
  ///
  /// Finished pieces keep their task numbers. For example, if tasks 0 and 3 have finished, the
  /// bytes between them are cut into exactly two pieces, numbered 1 and 2. The input after the last
  /// finished piece can be cut into any number of pieces.
  public List<Piece> remainingPieces(List<Piece> done) {
    List<Piece> sorted = new ArrayList<>(done);
    sorted.sort(Comparator.comparingInt(Piece::task));
    List<Piece> pieces = new ArrayList<>();
    long at = 0;
    int task = 0;
    for (Piece piece : sorted) {
      Check.that(
          piece.task() >= task && piece.offset() >= at && piece.end() <= layout.totalBytes(),
          "finished piece %s overlaps one that ends at %d",
          piece,
          at);
      Check.that(
          !wholeInputs || (isInputBoundary(piece.offset()) && isInputBoundary(piece.end())),
          "finished piece %s ends inside an input",
          piece);
      cutInto(pieces, at, piece.offset(), task, piece.task() - task);
      at = piece.end();
      task = piece.task() + 1;
    }
    if (layout.totalBytes() == 0 && done.isEmpty()) {
      pieces.add(new Piece(/* task= */ 0, /* offset= */ 0, /* lengthBytes= */ 0));
    }
    cutFreely(pieces, at, task);
    return pieces;
  }

  /// Cuts the input that isn't covered by `done`, keeping as many of the `started` pieces as
  /// possible.
  ///
  /// @param started pieces that have started but not finished. The input may have been cut more
  ///   than once, so their byte ranges or task numbers may conflict. If two pieces conflict, the
  ///   one that is listed first is kept
  public List<Piece> remainingPieces(List<Piece> done, List<Piece> started) {
    NavigableMap<Integer, Piece> fixed = new TreeMap<>();
    done.forEach(piece -> fixed.put(piece.task(), piece));
    List<Piece> pieces = new ArrayList<>();
    int lastDone = fixed.isEmpty() ? 0 : fixed.lastKey();
    for (Piece piece : started) {
      if (piece.task() - lastDone <= MAX_TASKS_AHEAD && fits(piece, fixed)) {
        fixed.put(piece.task(), piece);
        pieces.add(piece);
      }
    }
    pieces.addAll(remainingPieces(List.copyOf(fixed.values())));
    pieces.sort(Comparator.comparingInt(Piece::task));
    return pieces;
  }

  /// Whether `piece` can be kept alongside the pieces in `fixed`, which are keyed by task number.
  /// The gap on each side of it must be divisible into exactly as many pieces as there are unused
  /// task numbers in that gap.
  private boolean fits(Piece piece, NavigableMap<Integer, Piece> fixed) {
    if (piece.lengthBytes() == 0
        || piece.end() > layout.totalBytes()
        || (wholeInputs && !(isInputBoundary(piece.offset()) && isInputBoundary(piece.end())))) {
      return false;
    }
    Map.Entry<Integer, Piece> before = fixed.floorEntry(piece.task());
    Map.Entry<Integer, Piece> after = fixed.higherEntry(piece.task());
    return (before == null
            ? canCut(0, piece.offset(), piece.task())
            : canCut(before.getValue().end(), piece.offset(), piece.task() - before.getKey() - 1))
        && (after == null
            || canCut(piece.end(), after.getValue().offset(), after.getKey() - piece.task() - 1));
  }

  /// Whether [#cutInto] can divide the range from `from` to `to` into exactly `count` pieces.
  private boolean canCut(long from, long to, int count) {
    if (count <= 0 || to <= from) {
      return count == 0 && to == from;
    }
    // Each piece needs at least one byte or, if inputs can't be cut, one non-empty input.
    return count
        <= (wholeInputs
            ? IntStream.range(layout.inputAt(from), layout.inputAt(to))
                .filter(input -> layout.sizeBytes(input) > 0)
                .count()
            : to - from);
  }

  /// Returns the pieces from `offset` on, numbered from `task`. Used to recut input that hasn't
  /// been started.
  public List<Piece> piecesFrom(long offset, int task) {
    List<Piece> pieces = new ArrayList<>();
    cutFreely(pieces, offset, task);
    return pieces;
  }

  private boolean isInputBoundary(long position) {
    int input = layout.inputAt(position);
    return input == layout.inputs()
        ? position == layout.totalBytes()
        : position == layout.start(input)
            || position == layout.start(input) + layout.sizeBytes(input);
  }

  /// Cuts the input from `from` to its end into as many pieces as the preferred sizes require.
  private void cutFreely(List<Piece> pieces, long from, int firstTask) {
    long total = layout.totalBytes();
    int task = firstTask;
    for (long at = from; at < total; task++) {
      long left = total - at;
      long targetBytes =
          Math.clamp(left / ((long) PIECES_PER_SLOT * slots), minPieceBytes, maxPieceBytes);
      if (task < firstPieces) {
        targetBytes = Math.min(targetBytes, task == 0 ? firstBytes : PROBE_FACTOR * firstBytes);
      }
      long end =
          wholeInputs
              ? packInputs(at, targetBytes)
              : withinRun(at, choosePieceEnd(at, targetBytes));
      pieces.add(new Piece(task, at, end - at));
      at = end;
    }
  }

  /// Moves the end of a piece to the end of its run, if the piece would cross that boundary or stop
  /// just short of it.
  private long withinRun(long at, long end) {
    int input = layout.inputAt(at);
    if (!withinRuns || layout.sizeBytes(input) < Limits.RUN_BYTES) {
      return end;
    }
    // Find the end of the run that contains `at`. An input's last run ends with the input.
    long runs = (at - layout.start(input)) / Limits.RUN_BYTES + 1;
    long runEnd = layout.start(input) + Math.min(layout.sizeBytes(input), runs * Limits.RUN_BYTES);
    return runEnd - end < minPieceBytes / 2 ? runEnd : end;
  }

  /// Cuts a range into exactly `count` pieces, of about the same size.
  private void cutInto(List<Piece> pieces, long from, long to, int firstTask, int count) {
    Check.that(
        count == 0 ? from == to : to - from >= count,
        "%d tasks are missing between bytes %d and %d",
        count,
        from,
        to);
    long at = from;
    for (int i = 0; i < count; i++) {
      int remaining = count - 1 - i;
      long end = remaining == 0 ? to : at + (to - at) / (remaining + 1);
      if (wholeInputs && remaining > 0) {
        end = nextInputBoundary(at, end, to, remaining);
      }
      pieces.add(new Piece(firstTask + i, at, end - at));
      at = end;
    }
  }

  /// Returns the first input boundary at or after `targetEnd`. If that would leave fewer than
  /// `remaining` non-empty inputs before `to`, returns the last boundary that leaves enough.
  private long nextInputBoundary(long at, long targetEnd, long to, int remaining) {
    // Step back over `remaining` non-empty inputs, which the later pieces need.
    long latest = to;
    int left = remaining;
    for (int i = layout.inputAt(to) - 1; i >= 0 && left > 0; i--) {
      if (layout.sizeBytes(i) > 0) {
        latest = layout.start(i);
        left--;
      }
    }
    Check.that(latest > at, "%d inputs are missing before byte %d", remaining, to);
    int input = layout.inputAt(targetEnd - 1);
    return Math.min(latest, layout.start(input) + layout.sizeBytes(input));
  }

  /// Returns the end of a piece that begins at `at` and consists of whole inputs. It takes one
  /// non-empty input of any size, and then as many more as `targetBytes` and `packedInputs` allow.
  private long packInputs(long at, long targetBytes) {
    int packed = 0;
    long end = at;
    for (int i = layout.inputAt(at); i < layout.inputs() && packed < packedInputs; i++) {
      long size = layout.sizeBytes(i);
      if (packed > 0 && end - at + size > targetBytes) {
        break;
      }
      end += size;
      packed += size > 0 ? 1 : 0;
    }
    return end;
  }

  /// Returns an input boundary near the planned end of a piece, or 0 if there is none. A boundary
  /// is near if it gives the piece 50% to 150% of `targetBytes`, within the maximum size. Ending
  /// there lets a later job that shares an input file reuse the results for that file.
  ///
  /// @param input the input in which a piece of the wanted size would end
  private long inputBoundaryNear(long at, long targetBytes, int input) {
    long before = layout.start(input);
    if (before - at >= Math.max(1, targetBytes / 2)) {
      return before;
    }
    long after = before + layout.sizeBytes(input);
    if (after - at <= Math.min(maxPieceBytes, targetBytes + targetBytes / 2)) {
      return after;
    }
    return 0;
  }

  /// Returns the end of a piece that could take all the remaining bytes. It normally does. However,
  /// if the bytes before the last input already make up half of `targetBytes`, the piece ends
  /// there. This keeps a tiny final input from sharing a piece with a large one.
  private long finalPieceEnd(long at, long targetBytes) {
    long before = layout.start(layout.inputAt(layout.totalBytes() - 1));
    return before - at >= Math.max(1, targetBytes / 2) ? before : layout.totalBytes();
  }

  /// The end of the last input that may be packed into a piece that begins at `at`.
  private long packedEnd(long at) {
    int packed = 0;
    for (int i = layout.inputAt(at); i < layout.inputs(); i++) {
      packed += layout.sizeBytes(i) > 0 ? 1 : 0;
      if (packed == packedInputs) {
        return layout.start(i) + layout.sizeBytes(i);
      }
    }
    return layout.totalBytes();
  }

  /// Returns the end of the piece that begins at `at` and should be about `targetBytes` long. In
  /// order of preference, that is the end of all input, the limit for packed inputs, a nearby input
  /// boundary, or a run, chunk or frame boundary.
  private long choosePieceEnd(long at, long targetBytes) {
    long total = layout.totalBytes();
    long packingLimit = packedEnd(at);
    // Go to the end of the input if the rest fits into one piece, and a piece of the target size
    // would leave less than half a minimum piece behind.
    if (packingLimit == total
        && total - at <= maxPieceBytes
        && total - at - targetBytes < minPieceBytes / 2) {
      return finalPieceEnd(at, targetBytes);
    }
    long end = Math.min(total, at + targetBytes);
    if (packingLimit <= end) {
      return packingLimit;
    }
    // Find the input in which the piece would end.
    int input = layout.inputAt(at);
    while (layout.start(input) + layout.sizeBytes(input) < end) {
      input++;
    }
    if (end == layout.start(input) + layout.sizeBytes(input)) {
      return end;
    }
    long edge = inputBoundaryNear(at, targetBytes, input);
    if (edge > 0) {
      return edge;
    }
    // Round the end down to the largest storage unit that keeps at least half of the target size.
    long runEnd = end - (end - layout.start(input)) % Limits.RUN_BYTES;
    if (targetBytes >= Limits.RUN_BYTES
        && runEnd - at >= Math.max(minPieceBytes, targetBytes / 2)) {
      return runEnd;
    }
    for (int unit : new int[] {Limits.CHUNK_BYTES, Limits.FRAME_BYTES}) {
      long aligned = end - (end - layout.start(input)) % unit;
      if (aligned > at && aligned - at >= targetBytes / 2) {
        return aligned;
      }
    }
    return end;
  }
}
