package dev.millrace.worker.cut;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Program.Cut;
import dev.millrace.model.Program.Cut.Unit;
import dev.millrace.model.ProgramSettings;
import dev.millrace.program.InputKind;
import dev.millrace.program.PieceInput;
import dev.millrace.program.RunNotes;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.testkit.Seeds;
import dev.millrace.worker.CutRun;
import dev.millrace.worker.FakeContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// However an input is cut by bytes, its portions are whole records, and together all of it.
final class InputCutterTest {
  private static final int MIB = 1 << 20;
  private static final Cut CSV = new Cut(Unit.CSV, 0, "");

  private final SplittableRandom random = new SplittableRandom(Seeds.seed("InputCutterTest"));
  private final RandomRecords records = new RandomRecords(random);
  private final List<String> counted = new ArrayList<>();
  private final byte[] buffer = new byte[MIB];
  private long lookedBytes;

  private final TaskContext context =
      new FakeContext() {
        @Override
        public byte[] buffer() {
          return buffer;
        }

        @Override
        public void addToCounter(String counter, long amount) {
          counted.add(counter);
        }
      };

  private final class OneInput implements PieceInput {
    private final byte[] bytes;

    OneInput(String text) {
      this.bytes = text.getBytes(ISO_8859_1);
    }

    @Override
    public List<Segment> segments() {
      return List.of();
    }

    @Override
    public long sizeBytes() {
      return bytes.length;
    }

    @Override
    public long inputBytes(Segment segment) {
      return bytes.length;
    }

    @Override
    public int read(Segment segment, long position, byte[] target, int offset, int length) {
      throw new AssertionError("looking is no progress");
    }

    @Override
    public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
      int n = Math.clamp(bytes.length - position, 0, Math.min(length, 100_000));
      System.arraycopy(bytes, (int) Math.min(position, bytes.length), target, offset, n);
      lookedBytes += n;
      return n;
    }
  }

  /// Where the portions end. They must follow each other.
  List<Long> ends(Cut cut, String text, List<Long> cuts) {
    counted.clear();
    InputCutter cutter = new InputCutter(cut, ProgramSettings.NONE);
    OneInput input = new OneInput(text);
    List<Long> ends = new ArrayList<>();
    long done = 0;
    for (int i = 0; i <= cuts.size(); i++) {
      long from = i == 0 ? 0 : cuts.get(i - 1);
      long to = i < cuts.size() ? cuts.get(i) : text.length();
      InputSlice slice = cutter.slice(input, new Segment(0, "in", from, to - from), context);
      Segment segment = slice.segment();
      if (segment.lengthBytes() > 0) {
        assertThat(segment.offset()).isEqualTo(done);
        done += segment.lengthBytes();
        byte[] rows = Arrays.copyOfRange(input.bytes, (int) segment.offset(), (int) done);
        slice
            .check()
            .ifPresent(check -> {
              check.scan(rows, rows.length);
              check.end(new InputBytes(input, segment, buffer));
            });
      }
      ends.add(done);
    }
    assertThat(done).isEqualTo(text.length());
    return ends;
  }

  /// Each cut moves to the next beginning of a record, and no further.
  private void assertCutsBetween(List<String> all, Cut... ways) {
    TreeSet<Long> edges = new TreeSet<>(List.of(0L));
    all.forEach(record -> edges.add(edges.last() + record.length()));
    List<Long> cuts = CutRun.randomCuts(random, edges.last(), 8);
    List<Long> expected = new ArrayList<>(cuts.stream().map(edges::ceiling).toList());
    expected.add(edges.last());
    for (Cut cut : ways) {
      assertThat(ends(cut, String.join("", all), cuts)).as("%s", cut).isEqualTo(expected);
    }
  }

  private int size(int round) {
    return round % 6 == 0 ? 2 * MIB : random.nextInt(200, 20_000);
  }

  @Test
  void csvIsCutBetweenRows() {
    for (int round = Seeds.rounds(40); round > 0; round--) {
      assertCutsBetween(records.csv(size(round)), CSV, Cut.AUTO);
      assertThat(counted).doesNotContain(RunNotes.ESCAPED_QUOTES);
    }
  }

  @Test
  void sequencesMoleculesAndMailsStayWhole() {
    for (int round = Seeds.rounds(20); round > 0; round--) {
      int size = size(round) / 4 + 1000;
      assertCutsBetween(records.fasta(size), new Cut(Unit.FASTA, 0, ""), Cut.AUTO);
      assertCutsBetween(records.sdf(size), Cut.AUTO);
      assertCutsBetween(records.mails(size), new Cut(Unit.RECORDS, 0, "", "From ", 0));
    }
  }

  @Test
  void readsAndTheirPairsStayWhole() {
    for (int round = Seeds.rounds(100); round > 0; round--) {
      List<String> reads = records.fastq(random.nextInt(500, 20_000));
      TreeSet<Long> edges = new TreeSet<>(List.of(0L));
      reads.forEach(read -> edges.add(edges.last() + read.length()));
      if (reads.stream().allMatch(read -> read.lines().count() == (read.contains("/1") ? 8 : 4))) {
        assertCutsBetween(reads, new Cut(Unit.FASTQ, 0, ""), Cut.AUTO);
      } else { // Wrapped reads have fewer places to cut.
        List<Long> cuts = CutRun.randomCuts(random, edges.last(), 8);
        assertThat(edges).containsAll(ends(Cut.AUTO, String.join("", reads), cuts));
      }
    }
  }

  @Test
  void linesAreCountedFromTheEndOfTheHeader() {
    for (int round = Seeds.rounds(20); round > 0; round--) {
      int lines = random.nextInt(2, 9);
      List<String> groups = new ArrayList<>(List.of("header\n"));
      groups.addAll(records.groups(size(round), lines));
      assertCutsBetween(groups, new Cut(Unit.RECORDS, 1, "", "", lines));
    }
  }

  @Test
  void theWorkForManyPiecesIsNotQuadratic() {
    String text = "1,plain,row\n".repeat(2 * MIB);
    List<Long> cuts = LongStream.range(1, 12).map(i -> i * 2 * MIB).boxed().toList();
    for (Cut cut : List.of(CSV, new Cut(Unit.RECORDS, 0, "", "", 3), new Cut(Unit.FASTA, 0, ""))) {
      lookedBytes = 0;
      ends(cut, text, cuts);
      assertThat(lookedBytes).as("%s", cut).isLessThan(3L * text.length());
    }
  }

  @Test
  void aHugeCellWithLineBreaksIsWholeOrRefused() {
    String cell = "1,\"" + "2,3\n".repeat(MIB) + "\"\n";
    String text = "a,b\n".repeat(1000) + cell + "c,d\n".repeat(1000);
    for (Cut cut : List.of(CSV, Cut.AUTO)) {
      for (long at : List.of(5000L, 2L * MIB)) {
        assertThatThrownBy(() -> ends(cut, text, List.of(at)))
            .hasMessageContaining("a row of CSV is longer than")
            .hasMessageContaining("--split whole");
      }
      assertThat(ends(cut, text, List.of(3999L + cell.length())).getFirst())
          .isEqualTo(4000 + cell.length());
    }
  }

  @Test
  void aStrayQuoteIsNoReasonToFailUnlessCsvWasAskedFor() {
    String text = "a\tb\n".repeat(1000) + "c\t\"d\n" + "e\tf\n".repeat(MIB);
    List<Long> cuts = List.of(8001L, 3L * MIB + 1);
    assertThat(ends(Cut.AUTO, text, cuts)).startsWith(8001L, 3L * MIB + 1);
    assertThatThrownBy(() -> ends(CSV, text, cuts)).hasMessageContaining("a quote is not closed");
  }

  @Test
  void quotesThatABackslashEscapesAreReportedWhenTheTableIsCut() {
    String escaped = "1,\"a 5\\\" disk\nand more\"\n".repeat(9);
    ends(CSV, escaped, List.of(40L));
    assertThat(counted).containsOnlyOnce(RunNotes.ESCAPED_QUOTES);
    ends(CSV, escaped, List.of());
    assertThat(counted).isEmpty();
    for (String row : List.of("1,\"C:\\\",\"\\\"\"a\"\n", "[1,\"a\\\"b\"]\n")) {
      ends(Cut.AUTO, row.repeat(9), List.of(40L));
      assertThat(counted).as(row).containsExactly(InputKind.CSV.counterName());
    }
  }

  @Test
  void aByteOrderMarkDoesNotHideTheFirstQuote() {
    String header = "\u00ef\u00bb\u00bf\"a\nb\",c\n";
    InputSlice slice =
        new InputCutter(new Cut(Unit.CSV, 1, ""), ProgramSettings.NONE)
            .slice(new OneInput(header + "1,2\n"), new Segment(0, "in", 0, 1), context);
    assertThat(slice.headerBytes()).isEqualTo(header.length());
    assertThat(slice.needsRun()).isFalse();
  }

  @Test
  void whatIsNotLinesOfTextIsNotCutAndIsNamed() {
    String lines = "one\ntwo\n".repeat(20);
    Map<String, InputKind> kinds =
        Map.of(
            new String(lines.getBytes(UTF_16), ISO_8859_1),
            InputKind.WIDE_TEXT,
            new String(lines.getBytes(UTF_16LE), ISO_8859_1),
            InputKind.WIDE_TEXT,
            "\u001f\u008b" + lines,
            InputKind.COMPRESSED,
            "BZh91AY&SY" + lines,
            InputKind.ARCHIVE,
            lines + "\0" + lines,
            InputKind.BINARY,
            "%PDF-1.4\n" + lines,
            InputKind.BINARY,
            "<?xml version='1.0'?>\n" + lines,
            InputKind.DOCUMENT,
            "[\n" + "  {\"a\": 1},\n".repeat(9),
            InputKind.DOCUMENT,
            ">one\n" + "GATTACA\n".repeat(9),
            InputKind.ONE_RECORD);
    kinds.forEach((text, kind) -> {
      assertThat(ends(Cut.AUTO, text, List.of(20L, 40L))).containsOnly((long) text.length());
      assertThat(counted).containsExactly(kind.counterName());
      if (!kind.isText()) {
        assertThat(ends(CSV, text, List.of(20L))).containsOnly((long) text.length());
      }
    });
  }

  @Test
  void logsAreLines() {
    for (String line :
        List.of("[Sun Dec 04] [error] é\n", "{\"a\": 1}\n", "> quoted mail\n", "\u001b[1mbold\n")) {
      assertThat(ends(Cut.AUTO, line.repeat(9), List.of(1L))).startsWith((long) line.length());
      assertThat(counted).as(line).containsExactly(InputKind.LINES.counterName());
    }
  }
}
