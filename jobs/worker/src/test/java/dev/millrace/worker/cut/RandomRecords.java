package dev.millrace.worker.cut;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/// Records that mislead a search for their beginning. Each character stands for one byte.
public record RandomRecords(SplittableRandom random) {
  private String of(int most, String... parts) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(most + 1); i > 0; i--) {
      text.append(parts[random.nextInt(parts.length)]);
    }
    return text.toString();
  }

  private static List<String> until(int bytes, IntFunction<String> record) {
    List<String> records = new ArrayList<>();
    for (int size = 0; size < bytes; size += records.getLast().length()) {
      records.add(record.apply(records.size()));
    }
    return records;
  }

  /// CSV, also with spaces after its separators. In most styles, the bytes near a cut don't tell
  /// whether it is within quotes.
  public List<String> csv(int bytes) {
    String separator = List.of(",", ";", "\t", "|", ", ", ";  ").get(random.nextInt(6));
    String end = random.nextBoolean() ? "\n" : "\r\n";
    int style = random.nextInt(6);
    return until(bytes, row -> row + separator + cell(style) + separator + cell(style) + end);
  }

  private String cell(int style) {
    return switch (style) {
      case 0 -> of(9, "a", " ");
      case 1 -> random.nextInt(20_000) == 0 ? '"' + "1,2,3\n".repeat(50_000) + '"' : "plain";
      case 2 -> "\"text\n\"";
      case 3 -> '"' + of(4, "\n", ",", "\"\"") + '"';
      case 4 -> random.nextBoolean() ? "12\" pipe" : "\"a\nb\"";
      default -> '"' + of(12, "a", "\n", "\r\n", ",", ";", "\"\"") + '"';
    };
  }

  public List<String> fasta(int bytes) {
    return until(bytes, n -> ">s" + n + " a > b\nAC\n" + of(40, "GATTACA\n"));
  }

  /// A record is a pair of reads, or one read whose lines may be wrapped.
  public List<String> fastq(int bytes) {
    boolean pairs = random.nextBoolean();
    boolean wrapped = !pairs && random.nextBoolean();
    String end = random.nextInt(4) == 0 ? "\r\n" : "\n";
    return until(
        bytes,
        n ->
            (pairs ? read(n + "/1", wrapped) + read(n + "/2", wrapped) : read(n + "", wrapped))
                .replace("\n", end));
  }

  private String read(String id, boolean wrapped) {
    String name = id + " comment".repeat(5);
    StringBuilder sequence = new StringBuilder();
    StringBuilder qualities = new StringBuilder();
    for (int lines = wrapped ? random.nextInt(1, 6) : 1; lines > 0; lines--) {
      String line =
          "@+I".charAt(random.nextInt(3)) + "I" + (wrapped ? "II" : of(30, "@", "+", "I"));
      qualities.append(line).append('\n');
      sequence.append("A".repeat(line.length())).append('\n');
    }
    return "@"
        + name
        + "\n"
        + sequence
        + "+"
        + (random.nextBoolean() ? name : "")
        + "\n"
        + qualities;
  }

  public List<String> sdf(int bytes) {
    return until(bytes, n -> n + "\n\n" + of(9, " 1 2 C\n") + "M  END\n$$$$\n");
  }

  /// Each begins with `From `.
  public List<String> mails(int bytes) {
    return until(bytes, n -> "From " + n + "\n" + of(9, ">From x\n", "From\n", "\n", "a From b\n"));
  }

  public List<String> groups(int bytes, int lines) {
    return until(bytes, _ -> (of(30, "x") + "\n").repeat(lines));
  }
}
