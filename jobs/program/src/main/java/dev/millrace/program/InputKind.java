package dev.millrace.program;

import dev.millrace.model.TaskResult;
import java.util.ArrayList;
import java.util.List;

/// What a worker finds when it looks at the input of a command. Tasks count the inputs of each
/// kind, so that the job can say how it was cut.
public enum InputKind {
  LINES("text, cut between lines"),
  CSV("a table, cut between the rows of CSV"),
  FASTA("FASTA, cut between sequences"),
  FASTQ("FASTQ, cut between reads"),
  SDF("SDF, cut between molecules"),

  /// Text in which no second record begins after the first piece.
  ONE_RECORD("not cut, because no place between two records was found"),
  DOCUMENT("a JSON or XML document, not cut"),
  WIDE_TEXT("UTF-16 or UTF-32 text, not cut"),

  /// By gzip or zstd.
  COMPRESSED("compressed, not cut; --unpack gives the command the decompressed bytes"),

  /// By a method that Millrace can't unpack.
  ARCHIVE("compressed, not cut"),
  BINARY("binary, not cut");

  private final String words;

  InputKind(String words) {
    this.words = words;
  }

  /// The name of its counter in the result of a task.
  public String counter() {
    return "inputs " + name();
  }

  /// Whether it has lines that end with the byte 10.
  public boolean text() {
    return switch (this) {
      case LINES, CSV, FASTA, FASTQ, SDF, ONE_RECORD, DOCUMENT -> true;
      case WIDE_TEXT, COMPRESSED, ARCHIVE, BINARY -> false;
    };
  }

  /// One sentence for each kind that these tasks have counted.
  ///
  /// @param headed whether each piece began with the header of its input
  public static List<String> notes(List<TaskResult> pieces, boolean headed) {
    List<String> notes = new ArrayList<>();
    for (InputKind kind : values()) {
      String counter = kind.counter();
      long count =
          pieces.stream().mapToLong(piece -> piece.counters().getOrDefault(counter, 0L)).sum();
      if (count > 0) {
        String hint = kind == CSV && !headed ? "; --header 1 gives each piece the first row" : "";
        notes.add(count + (count == 1 ? " input: " : " inputs: ") + kind.words + hint);
      }
    }
    return notes;
  }
}
