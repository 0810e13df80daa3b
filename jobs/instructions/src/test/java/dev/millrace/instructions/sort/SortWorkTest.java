package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.testkit.Seeds;
import dev.millrace.testkit.Tool;
import dev.millrace.worker.CutRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `sort -c` and `sort -m` with GNU `sort`.
@Tag("full")
final class SortWorkTest {
  private static final List<List<String>> ORDERS =
      List.of(
          List.of(),
          List.of("-u"),
          List.of("-r"),
          List.of("-n"),
          List.of("-g"),
          List.of("-h", "-r"),
          List.of("-f", "-s"),
          List.of("-du"),
          List.of("-i"),
          List.of("-k2,2n", "-s"),
          List.of("-t,", "-k2,2g", "-k1,1fr", "-u"),
          List.of("-z"));

  @TempDir private Path folder;
  private final CutRun run = new CutRun();
  private final SplittableRandom random = new SplittableRandom(Seeds.seed("SortWorkTest"));

  @AfterEach
  void close() {
    run.close();
  }

  private String text(boolean nuls) {
    String letters = "aAb1.,- 2\n\nKe";
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(80); i > 0; i--) {
      text.append(letters.charAt(random.nextInt(letters.length())));
    }
    return nuls ? text.toString().replace('\n', '\0') : text.toString();
  }

  private String sorted(List<String> options, String text) throws Exception {
    List<String> command = new ArrayList<>(List.of("sort"));
    command.addAll(options);
    return new String(Tool.run(null, text.getBytes(UTF_8), command).output(), UTF_8);
  }

  private String ours(List<String> options, List<String> names, List<byte[]> inputs)
      throws IOException {
    long total = inputs.stream().mapToLong(input -> input.length).sum();
    List<Long> cuts =
        options.contains("-z") ? CutRun.edges(inputs) : CutRun.randomCuts(random, total, 5);
    SortInstruction sort =
        new SortInstruction(SortTest.smallLimits(random), new SortMemory(200_000, 3));
    return new String(run.answer(sort.parse(options), names, inputs, cuts), ISO_8859_1);
  }

  /// The text on standard error; may be empty.
  private String complaint(List<String> options, String input) throws Exception {
    Files.writeString(folder.resolve("file"), input);
    List<String> words = new ArrayList<>(List.of("sort", "-c"));
    words.addAll(options);
    words.add("file");
    String line = String.join(" ", words.stream().map(word -> "'" + word + "'").toList());
    List<String> command = List.of("bash", "-c", line + " 2>&1");
    return new String(Tool.run(folder, new byte[0], command).output(), UTF_8);
  }

  @Test
  void checkFindsTheLineThatSortFinds() throws Exception {
    for (int round = Seeds.rounds(600); round > 0; round--) {
      List<String> order = ORDERS.get(random.nextInt(ORDERS.size()));
      String text = text(order.contains("-z"));
      if (random.nextInt(3) > 0) {
        text = sorted(order, text);
        if (random.nextBoolean()) {
          text += text(order.contains("-z")).lines().findFirst().orElse("");
        }
      }
      List<String> options = new ArrayList<>(order);
      options.add("-c");
      String found;
      try {
        found = ours(options, List.of("file"), List.of(text.getBytes(UTF_8)));
      } catch (MillraceException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.BAD_INPUT);
        found = e.getMessage() + "\n";
      }
      String expected = complaint(order, text);
      assertThat(found).as("%s in '%s'", order, text).isEqualTo(expected.replace('\0', '\n'));
    }
  }

  @Test
  void checkTakesOneInput() {
    assertThat(new SortInstruction().parse(List.of("-c")).maxInputs()).isEqualTo(1);
    assertThat(new SortInstruction().parse(List.of("-m")).maxInputs()).isGreaterThan(1);
  }

  @Test
  void aLongLineAndAnUnnamedInputAreNamedToo() {
    byte[] text = ("b\n" + "a".repeat(5000) + "\n").getBytes(UTF_8);
    assertThatThrownBy(() -> ours(List.of("-c"), List.of(""), List.of(text)))
        .hasMessageStartingWith("sort: -:2: disorder: " + "a".repeat(200))
        .hasMessageEndingWith("a…");
  }

  @Test
  void mergeGivesWhatSortGives() throws Exception {
    for (int round = Seeds.rounds(400); round > 0; round--) {
      List<String> order = ORDERS.get(random.nextInt(ORDERS.size()));
      List<String> names = new ArrayList<>();
      List<byte[]> inputs = new ArrayList<>();
      for (int i = random.nextInt(1, 5); i > 0; i--) {
        names.add("file " + i);
        inputs.add(sorted(order, text(order.contains("-z"))).getBytes(UTF_8));
        Files.write(folder.resolve(names.getLast()), inputs.getLast());
      }
      List<String> options = new ArrayList<>(order);
      options.add("-m");
      List<String> command = new ArrayList<>(List.of("sort"));
      command.addAll(options);
      command.addAll(names);
      assertThat(ours(options, names, inputs))
          .as("%s", command)
          .isEqualTo(new String(Tool.run(folder, new byte[0], command).output(), ISO_8859_1));
    }
  }

  @Test
  void mergeRefusesWhatIsNotInOrderWhereverItIsCut() {
    byte[] good = "a\nb\n".getBytes(UTF_8);
    byte[] bad = "a\nc\nb\nd\n".getBytes(UTF_8);
    for (int round = 0; round < 20; round++) {
      assertThatThrownBy(() -> ours(List.of("-m"), List.of("one", "two"), List.of(good, bad)))
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BAD_INPUT))
          .hasMessage(
              "sort: 'two': -m merges sorted inputs, and in this one the line 'b' is out of"
                  + " order: omit -m to sort the inputs");
    }
  }
}
