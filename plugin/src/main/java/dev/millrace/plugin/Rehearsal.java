package dev.millrace.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A test harness that runs a plug-in's [Call] on in-memory inputs, without a node. A node cuts the
/// inputs into *pieces*, runs the call on each, and combines the results. The cuts can fall at many
/// different positions. With this class, your test chooses the positions, and checks that the
/// result is always the same.
///
/// ```java
/// Rehearsal tally = Rehearsal.of(new TallyCall(1, ',')).with("a", "x,1\ny,2\nx,3\n");
/// for (int pieceBytes = 1; pieceBytes < 12; pieceBytes++) {
///   assertArrayEquals(tally.answer(), tally.answer(pieceBytes));
/// }
/// ```
///
/// Immutable.
public final class Rehearsal {
  private static final int MAX_STATE_BYTES = 1 << 20;

  private final Call call;
  private final List<MemoryInput> inputs;

  private Rehearsal(Call call, List<MemoryInput> inputs) {
    this.call = call;
    this.inputs = List.copyOf(inputs);
  }

  /// Creates a rehearsal that has no inputs yet.
  public static Rehearsal of(Call call) {
    return new Rehearsal(call, List.of());
  }

  /// Returns a copy of this rehearsal with one more input at the end.
  ///
  /// @param label the name to use for the input in the result
  public Rehearsal with(String label, byte[] content) {
    long start = totalBytes();
    List<MemoryInput> more = new ArrayList<>(inputs);
    more.add(new MemoryInput(inputs.size(), label, start, content.clone()));
    return new Rehearsal(call, more);
  }

  /// Returns a copy of this rehearsal with one more input at the end, encoded in UTF-8.
  public Rehearsal with(String label, String text) {
    return with(label, text.getBytes(UTF_8));
  }

  /// Runs the call with all inputs as one piece, and returns the result.
  ///
  /// @throws InstructionException if the call throws it
  /// @throws IOException if the call throws it
  public byte[] answer() throws IOException {
    return answerCutAt(List.of());
  }

  /// Runs the call with the concatenated inputs cut into pieces of this size, and returns the
  /// result. If the call doesn't allow a cut at some position, the cut moves to the next position
  /// where it does.
  public byte[] answer(int pieceBytes) throws IOException {
    if (pieceBytes < 1) {
      throw new IllegalArgumentException("pieces of " + pieceBytes + " bytes");
    }
    List<Long> cuts = new ArrayList<>();
    for (long at = pieceBytes; at < totalBytes(); at += pieceBytes) {
      cuts.add(at);
    }
    return answerCutAt(cuts);
  }

  /// Runs the call with the concatenated inputs cut at these positions, and returns the result.
  /// Cuts move as in [#answer(int)].
  ///
  /// @param cuts the positions, in ascending order
  public byte[] answerCutAt(List<Long> cuts) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    List<byte[]> states = new ArrayList<>();
    List<Long> ends = new ArrayList<>(cuts);
    ends.add(totalBytes());
    // `keep` holds the objects that the call reuses from one piece to the next.
    try (Keep keep = new Keep()) {
      long at = 0;
      for (int i = 0; i < ends.size(); i++) {
        long end = Math.min(adjustCut(ends.get(i)), totalBytes());
        // Skip empty pieces, except the last one, so that the call runs even on empty inputs.
        if (end > at || i == ends.size() - 1) {
          run(new MemoryPiece(segments(at, end), inputs.size(), keep), answer, states);
          at = end;
        }
      }
    }
    if (call instanceof Call.Summary summary) {
      List<Call.Input> all = new ArrayList<>();
      inputs.forEach(input -> all.add(new Call.Input(input.label(), input.end() - input.start())));
      summary.answer(all, states, answer);
    }
    return answer.toByteArray();
  }

  /// Runs the call on one piece. A filter appends its output to `answer`. A summary returns a
  /// *state* instead, and the states of all pieces are combined at the end.
  private void run(Piece piece, ByteArrayOutputStream answer, List<byte[]> states)
      throws IOException {
    switch (call) {
      case Call.Filter filter -> filter.run(piece, answer);
      case Call.Summary summary -> {
        byte[] state = summary.run(piece);
        if (state.length > MAX_STATE_BYTES) {
          throw new IllegalStateException(
              "a state of " + state.length + " bytes: 1 MiB is allowed");
        }
        states.add(state);
      }
    }
  }

  private long totalBytes() {
    return inputs.isEmpty() ? 0 : inputs.getLast().end();
  }

  /// Moves a cut to the end of an input if the call needs whole inputs.
  private long adjustCut(long cut) {
    return call.split() instanceof Split.WholeFile
        ? inputs.stream()
            .mapToLong(MemoryInput::end)
            .filter(end -> end >= cut)
            .findFirst()
            .orElse(cut)
        : cut;
  }

  /// Returns the segments of the piece between two positions: one for each input that it overlaps.
  /// An empty input belongs to the piece that contains the byte after it, or to the last piece.
  private List<Segment> segments(long from, long to) {
    boolean last = to == totalBytes();
    // The first filter drops the inputs before the piece, and the second drops those after it. In
    // each, the part after `||` keeps the empty inputs that lie on that boundary.
    return inputs.stream()
        .filter(input -> input.end() > from || input.start() >= from)
        .filter(input -> input.start() < to || (last && input.end() == input.start()))
        .<Segment>map(input -> input.segment(from, to, call.split()))
        .toList();
  }
}
