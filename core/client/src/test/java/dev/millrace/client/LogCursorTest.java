package dev.millrace.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.model.TaskId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.TaskLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LogCursorTest {
  private final List<LogLine> lines = new ArrayList<>();
  private final LogCursor cursor = new LogCursor(new TaskId(0, 0), 1);

  private static TaskLog range(String text, int from, int to) {
    return new TaskLog(from, Bytes.copyOf(text.getBytes(UTF_8), from, to - from), new TreeMap<>());
  }

  @Test
  void overlappingRangesDeliverEveryCharacterOnce() {
    List<String> words = List.of("a", "é", "😀", "\n", "\r", "\r\n", "word");
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      String text =
          random.ints(60, 0, words.size()).mapToObj(words::get).collect(Collectors.joining());
      int length = text.getBytes(UTF_8).length;
      var reader = new LogCursor(new TaskId(0, 0), 1);
      lines.clear();
      for (int end = 0; end < length; end += random.nextInt(3)) {
        reader.read(
            range(text, random.nextInt((int) reader.position() + 1), end), false, lines::add);
      }
      reader.read(range(text, 0, length), true, lines::add);
      assertThat(lines.stream().map(LogLine::text).collect(Collectors.joining()))
          .as("seed %d", seed)
          .isEqualTo(text.replaceAll("[\r\n]", ""));
      assertThat(lines).allMatch(line -> line.skippedBytes() == 0);
    }
  }

  @Test
  void aLineThatArrivesInTwoRangesStaysWholeAndAGapIsReported() {
    String text = "one\r\n\ntwo\nlost\nend";
    cursor.read(range(text, 0, 8), false, lines::add);
    cursor.read(range(text, 6, 10), false, lines::add);
    cursor.read(range(text, 15, 18), true, lines::add);
    assertThat(lines).extracting(LogLine::text).containsExactly("one", "", "two", "end");
    assertThat(lines.getLast().skippedBytes()).isEqualTo(5);
  }

  @Test
  void aStoredLogKeepsTheLatestInputsThatFitIntoItsMetadata() {
    var inputs = new TreeMap<Long, String>();
    for (long i = 0; i < 200; i++) {
      inputs.put(i, "ü +%2F/\n" + i);
    }
    byte[] text = "x".repeat(200).getBytes(UTF_8);
    var metadata = new TaskLog(0, Bytes.copyOf(text), inputs).metadata(new AttemptId(1, 2));
    cursor.read(TaskLog.stored(text, metadata), true, lines::add);
    assertThat(lines.removeFirst().input()).isEmpty();
    assertThat(lines)
        .hasSizeGreaterThan(50)
        .allMatch(line -> line.input().equals(inputs.get(line.offset())));
  }
}
