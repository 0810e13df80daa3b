package dev.millrace.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;

/// One in-memory input of a `Rehearsal`, the test harness for plug-ins. The harness cuts the
/// concatenated inputs into *pieces*, and the part of a piece that lies in one input is a
/// *segment*.
final class MemoryInput {
  private final int number;
  private final String label;
  private final long start;
  private final byte[] content;

  /// @param start the position of its first byte in the concatenated inputs
  MemoryInput(int number, String label, long start, byte[] content) {
    this.number = number;
    this.label = label;
    this.start = start;
    this.content = content;
  }

  String label() {
    return label;
  }

  long start() {
    return start;
  }

  long end() {
    return start + content.length;
  }

  /// Returns this input's segment of the piece between two positions. Both boundaries move forward
  /// to the end of their line or record, as they do on a node.
  Segment segment(long pieceStart, long pieceEnd, Split split) {
    int from = nextBoundary((int) (Math.max(start, pieceStart) - start), split);
    int to = nextBoundary((int) (Math.min(end(), pieceEnd) - start), split);
    return new Part(from, to);
  }

  private int nextBoundary(int position, Split split) {
    return switch (split) {
      case Split.Bytes _, Split.WholeFile _ -> position;
      case Split.Lines _ -> nextBoundary(position, new byte[0]);
      case Split.Records records -> nextBoundary(position, records.end().getBytes(UTF_8));
    };
  }

  /// Returns the first position at or after `position` that directly follows a line starting with
  /// `lastLine`, or the end of the input if there is none. An empty `lastLine` matches every line.
  /// Position 0 is always a boundary.
  private int nextBoundary(int position, byte[] lastLine) {
    int lineStart = 0;
    for (int at = 0; at < content.length && position > 0; at++) {
      if (content[at] == '\n') {
        int end = Math.min(at, lineStart + lastLine.length);
        if (at + 1 >= position
            && Arrays.equals(content, lineStart, end, lastLine, 0, lastLine.length)) {
          return at + 1;
        }
        lineStart = at + 1;
      }
    }
    return position == 0 ? 0 : content.length;
  }

  private final class Part implements Segment {
    private final int from;
    private final int to;

    Part(int from, int to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public int input() {
      return number;
    }

    @Override
    public String label() {
      return label;
    }

    @Override
    public long offset() {
      return from;
    }

    @Override
    public long lengthBytes() {
      return (long) to - from;
    }

    @Override
    public InputStream open() {
      return new ByteArrayInputStream(content, from, to - from);
    }

    @Override
    public InputStream openInput() {
      return new ByteArrayInputStream(content);
    }
  }
}
