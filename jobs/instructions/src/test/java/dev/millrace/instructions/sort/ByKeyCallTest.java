package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.program.Call;
import dev.millrace.testkit.Seeds;
import dev.millrace.worker.CutRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Whatever the lines, the cuts and the memory: the reducers read all lines in the order of their
/// bytes, and no key is in two ranges.
final class ByKeyCallTest {
  private static final String END = "=\n";
  private static final List<String> ALPHABETS = List.of("ab", "a\t", "ab\t\0\1\13", "a \t\377\200");
  private static final List<Integer> STEMS = List.of(0, 0, 5, 6, 7, 13, 222, 300);

  private final SplittableRandom random = new SplittableRandom(Seeds.seed("ByKeyCallTest"));

  private final List<String> names = Collections.synchronizedList(new ArrayList<>());
  private String separator = "";

  private List<List<String>> ranges(List<String> lines, SortLimits limits) throws IOException {
    var sort =
        new SortInstruction(limits, new SortMemory(limits.mergeBytes(), random.nextInt(2, 9)));
    Call call =
        sort.byKey(
            separator,
            (name, range, output, _) -> {
              names.add(name);
              range.writeTo(output);
              output.write(END.getBytes(ISO_8859_1));
            });
    byte[] text =
        lines.stream().map(line -> line + "\n").collect(Collectors.joining()).getBytes(ISO_8859_1);
    try (CutRun run = new CutRun()) {
      byte[] answer =
          run.answer(call, List.of("in"), List.of(text), CutRun.randomCuts(random, text.length, 6));
      return Stream.of(new String(answer, ISO_8859_1).split("(?<=" + END + ")"))
          .filter(range -> !range.isEmpty())
          .map(range -> range.replace(END, "").lines().toList())
          .toList();
    }
  }

  private List<String> randomLines() {
    String alphabet = ALPHABETS.get(random.nextInt(ALPHABETS.size()));
    String stem = "a".repeat(STEMS.get(random.nextInt(STEMS.size())));
    List<String> lines = new ArrayList<>();
    for (int i = random.nextInt(1, 400); i > 0; i--) {
      StringBuilder line = new StringBuilder(stem);
      random
          .ints(random.nextInt(12), 0, alphabet.length())
          .forEach(at -> line.append(alphabet.charAt(at)));
      lines.addAll(
          Collections.nCopies(
              random.nextInt(50) == 0 ? random.nextInt(1, 300) : 1, line.toString()));
    }
    return lines;
  }

  @Test
  void theNameOfARangeEnclosesItsKeys() throws IOException {
    List<String> lines =
        random.ints(3000, 0, Integer.MAX_VALUE).mapToObj(key -> key + "\t1").toList();
    List<List<String>> ranges = ranges(lines, SortTest.smallLimits(random));
    assertThat(names).hasSameSizeAs(ranges);
    for (String name : names) {
      String from = name.replaceAll(".*from '(\\d*)'.*|.+", "$1");
      String before = name.contains("before") ? name.replaceAll(".*before '(\\d*)'", "$1") : "z";
      assertThat(ranges)
          .as(name)
          .contains(
              lines.stream()
                  .filter(line -> line.compareTo(from) >= 0 && line.compareTo(before) < 0)
                  .sorted()
                  .toList());
    }
  }

  @Test
  void eachKeyIsInOneRangeAndAllLinesAreInOrder() throws IOException {
    separator = "\t";
    int mostRanges = 0;
    for (int round = 0; round < 60; round++) {
      List<String> lines = randomLines();
      List<List<String>> ranges = ranges(lines, SortTest.smallLimits(random));
      assertThat(ranges.stream().flatMap(List::stream).toList())
          .isEqualTo(lines.stream().sorted().toList());
      assertThat(
              ranges.stream()
                  .flatMap(range -> range.stream().map(line -> line.split("\t", -1)[0]).distinct()))
          .doesNotHaveDuplicates();
      assertThat(ranges).noneMatch(List::isEmpty);
      mostRanges = Math.max(mostRanges, ranges.size());
    }
    assertThat(mostRanges).isGreaterThan(3);
  }

  @Test
  void repeatedLinesCountForTheSizeOfARange() throws IOException {
    List<String> lines =
        Stream.of("", "a", "b").flatMap(key -> Collections.nCopies(140_000, key).stream()).toList();
    assertThat(ranges(lines, SortLimits.DEFAULT).stream().map(List::size))
        .hasSizeGreaterThan(1)
        .allMatch(size -> size % 140_000 == 0);
  }

  @Test
  void withoutLinesTheReducerRunsOnce() throws IOException {
    assertThat(ranges(List.of(), SortLimits.DEFAULT)).containsExactly(List.of());
  }

  @Test
  void anySeparatorKeepsEachKeyInOneRange() throws IOException {
    for (String chosen : List.of(" ", ",", "|", "\1")) {
      separator = chosen;
      int mostRanges = 0;
      for (int round = 0; round < 8; round++) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
          String key = "u" + Integer.toString(random.nextInt(40), 3).replace('2', '!');
          lines.add(round % 2 == 0 && i % 9 == 0 ? key : key + chosen + random.nextInt());
        }
        List<List<String>> ranges = ranges(lines, SortTest.smallLimits(random));
        assertThat(ranges.stream().flatMap(List::stream).toList())
            .isEqualTo(lines.stream().sorted().toList());
        assertThat(
                ranges.stream()
                    .flatMap(range ->
                        range.stream()
                            .map(line -> line.split("[" + chosen + "]", -1)[0])
                            .distinct()))
            .doesNotHaveDuplicates();
        mostRanges = Math.max(mostRanges, ranges.size());
      }
      assertThat(mostRanges).as("ranges for '%s'", chosen).isGreaterThan(1);
    }
  }
}
