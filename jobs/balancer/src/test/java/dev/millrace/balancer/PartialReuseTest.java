package dev.millrace.balancer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Jobs that take parts of their answer over from an earlier one.
@Timeout(300)
@Tag("full")
final class PartialReuseTest {
  private static final int MIB = (int) ByteUnits.MIB;
  private static final List<String> PROGRAMS =
      List.of(
          "count",
          "count -l",
          "checksum",
          "checksum md5",
          "checksum crc32c",
          "grep e",
          "grep -c e",
          "grep -n e",
          "cut -c 1-3",
          "head -n 2",
          "uniq",
          "sample -p 50",
          "decompress",
          "exec LINES 0 sed s/$/e/",
          "exec LINES 1 tail -n +2",
          "exec RECORDS 0 sed s/$/e/",
          "exec BYTES 0 tr a-e A-E",
          "exec WHOLE 0 wc",
          "exec LINES 0 grep -c e => awk '{s+=$1}END{print+s}'",
          "exec LINES 1 grep -o d.d => sort",
          "exec RECORDS 0 tr -dc xy => wc",
          "exec WHOLE 0 cksum => sort");

  private final JobFixture fixture = new JobFixture();

  @AfterEach
  void close() {
    fixture.close();
  }

  private static JobRequest request(
      JobRequest.Reuse reuse, String program, List<ObjectRef> inputs) {
    return new JobRequest(
        program(List.of(program.split(" "))),
        inputs,
        inputs.stream().map(ref -> ref.key().value()).toList(),
        Optional.of(JobFixture.BUCKET),
        Optional.of(JobFixture.OUT),
        reuse);
  }

  /// An instruction, or `exec UNIT HEADER COMMAND`, with ` => COMMAND` for what combines.
  private static Program program(List<String> words) {
    if (!words.getFirst().equals("exec")) {
      return new Program.Instruction(words.getFirst(), words.subList(1, words.size()));
    }
    Cut.Unit unit = Cut.Unit.valueOf(words.get(1));
    Cut cut = new Cut(unit, Integer.parseInt(words.get(2)), unit == Cut.Unit.RECORDS ? "e" : "");
    List<String> commands = List.of(String.join(" ", words.subList(3, words.size())).split(" => "));
    Optional<String> reduce =
        commands.size() > 1 ? Optional.of(commands.getLast()) : Optional.empty();
    return new Program.Executable(commands.getFirst(), cut, reduce, false, List.of());
  }

  /// Vouches for commands, because only pipelines of standard tools are reused by default.
  private JobProgress run(String program, List<ObjectRef> inputs) {
    JobRequest.Reuse reuse =
        program.startsWith("exec ") ? JobRequest.Reuse.ALWAYS : JobRequest.Reuse.ALLOWED;
    return fixture.awaitEnd(fixture.jobs().submit(request(reuse, program, inputs)).job().id());
  }

  private JobProgress alone(String program, List<ObjectRef> inputs) {
    return fixture.awaitEnd(
        fixture.jobs().submit(request(JobRequest.Reuse.APART, program, inputs)).job().id());
  }

  private static Optional<JobId> tookFrom(JobProgress progress) {
    return progress.job().provenance().orElseThrow().tookFrom();
  }

  private static byte[] text(SplittableRandom random, int length) {
    byte[] text = new byte[length];
    for (int i = 0; i < length; i++) {
      int number = random.nextInt(20);
      text[i] = (byte) (number == 0 ? '\n' : number < 4 ? ' ' : 'a' + number - 4);
    }
    return text;
  }

  @Test
  void anAddedInputComputesOnlyItself() {
    SplittableRandom random = new SplittableRandom(3);
    List<ObjectRef> inputs = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      inputs.add(fixture.put("in" + i, closed(text(random, 3 * MIB + i), "\n")));
    }
    String reduced = "exec LINES 0 grep -c e => awk '{s+=$1}END{print+s}'";
    for (String program : List.of("count", "grep e", "checksum", reduced)) {
      JobProgress first = run(program, inputs);
      assertThat(tookFrom(first)).isEmpty();
      List<ObjectRef> more = new ArrayList<>(inputs);
      // This input comes after the others, because the number of inputs in a piece depends on the
      // time that they took.
      more.add(fixture.put("added", closed(text(random, MIB - 1), "\n")));
      int commands = fixture.catalog.executed().size();
      JobProgress second = run(program, more);
      assertThat(tookFrom(second)).contains(first.job().id());
      assertThat(ranBytes(commands)).as(program).isEqualTo(MIB);
      assertThat(fixture.output(second.job().id()))
          .isEqualTo(fixture.output(alone(program, more).job().id()));
      assertThat(fixture.jobs().explain(second.job().id(), 0).ancestors())
          .containsExactly(new Explanation.Ancestor(first.job().id(), false));
      // The next one has all of it.
      assertThat(run(program, more).job().reusedFrom()).contains(second.job().id());
    }
    assertThat(fixture.store.chunks()).isNotEmpty();
  }

  private static byte[] closed(byte[] text, String line) {
    byte[] end = line.getBytes(US_ASCII);
    byte[] closed = Arrays.copyOf(text, text.length + end.length);
    System.arraycopy(end, 0, closed, text.length, end.length);
    return closed;
  }

  @Test
  void oneInputServesWhenASecondIsAdded() {
    SplittableRandom random = new SplittableRandom(5);
    String line = "a line\n";
    for (boolean before : new boolean[] {false, true}) {
      for (String program :
          List.of(
              "count", "checksum", "checksum crc32c", "cut -c2", "exec LINES 0 cat", "grep -c a")) {
        ObjectRef first = fixture.put("first", closed(text(random, MIB), line));
        ObjectRef second = fixture.put("second", closed(text(random, MIB), line));
        JobProgress alone = run(program, List.of(first));
        List<ObjectRef> both = before ? List.of(second, first) : List.of(first, second);
        int commands = fixture.catalog.executed().size();
        JobProgress added = run(program, both);
        if (program.startsWith("grep")) { // names its inputs only where they are several
          assertThat(tookFrom(added)).as(program).isEmpty();
        } else {
          assertThat(tookFrom(added)).as(program).contains(alone.job().id());
          assertThat(ranBytes(commands)).as(program).isEqualTo(MIB + line.length());
        }
        assertThat(fixture.output(added.job().id()))
            .as(program)
            .isEqualTo(fixture.output(alone(program, both).job().id()));
      }
    }
  }

  /// The input of tasks that were run and not taken over, of the last job since.
  private long ranBytes(int since) {
    List<CatalogCommand<?>> commands = fixture.catalog.executed();
    long taken = 0;
    long all = 0;
    for (CatalogCommand<?> command : commands.subList(since, commands.size())) {
      if (command instanceof CatalogCommand.AcceptJob accept) {
        taken =
            accept.takeOver().orElseThrow().results().stream()
                .mapToLong(result -> result.inputBytes())
                .sum();
      }
      if (command instanceof CatalogCommand.PublishJob publish) {
        all =
            publish.parts().orElseThrow().groups().stream()
                .mapToLong(group -> group.inputBytes())
                .sum();
      }
    }
    return all - taken;
  }

  @Test
  void answersAreThoseOfAFreshRunWhateverBecomesOfTheInputs() {
    SplittableRandom random =
        new SplittableRandom(Seeds.seed("answersAreThoseOfAFreshRunWhateverBecomesOfTheInputs"));
    int taken = 0;
    for (int round = 0; round < Seeds.rounds(40); round++) {
      String program = PROGRAMS.get(random.nextInt(PROGRAMS.size()));
      List<ObjectRef> inputs = new ArrayList<>();
      for (int i = random.nextInt(8); i >= 0; i--) {
        inputs.add(input(random, program));
      }
      for (int step = 0; step < 4; step++) {
        JobProgress given = run(program, inputs);
        JobProgress alone = alone(program, inputs);
        assertThat(given.job().state())
            .as("round %d step %d: %s", round, step, program)
            .isEqualTo(alone.job().state());
        if (given.job().state() == JobState.SUCCEEDED) {
          taken += given.job().reusedFrom().isEmpty() && tookFrom(given).isPresent() ? 1 : 0;
          assertThat(fixture.output(given.job().id()))
              .as("round %d step %d: %s over %s", round, step, program, inputs)
              .isEqualTo(fixture.output(alone.job().id()));
        }
        change(random, program, inputs);
      }
    }
    assertThat(taken).as("otherwise nothing was tried").isPositive();
  }

  private ObjectRef input(SplittableRandom random, String program) {
    int length =
        switch (random.nextInt(4)) {
          case 0 -> 0;
          case 1 -> random.nextInt(100);
          case 2 -> random.nextInt(200_000);
          default -> random.nextInt(3 * MIB);
        };
    String key = "k" + random.nextInt(5);
    if (program.equals("decompress")) {
      JobProgress packed =
          fixture.awaitEnd(
              fixture
                  .jobs()
                  .submit(
                      request(
                          JobRequest.Reuse.ALLOWED,
                          "compress --level 1",
                          List.of(fixture.put(key, text(random, length)))))
                  .job()
                  .id());
      return fixture.put(key, fixture.output(packed.job().id()));
    }
    return fixture.put(key, text(random, length));
  }

  private void change(SplittableRandom random, String program, List<ObjectRef> inputs) {
    int at = random.nextInt(inputs.size());
    switch (random.nextInt(6)) {
      case 0, 1 -> inputs.add(random.nextInt(inputs.size() + 1), input(random, program));
      case 2 -> inputs.set(at, input(random, program));
      case 3 -> Collections.shuffle(inputs, new Random(random.nextLong()));
      case 4 -> inputs.add(inputs.get(at));
      default -> {
        if (inputs.size() > 1) {
          inputs.remove(at);
        }
      }
    }
  }

  @Test
  void whatPiecesWroteIsKeptOnlyWhenItIsLittle() {
    ObjectRef a = fixture.put("a", "one two\n".repeat(1000).getBytes(UTF_8));
    ObjectRef b = fixture.put("b", "three\n".repeat(1000).getBytes(UTF_8));
    for (String program : List.of("exec LINES 0 cat => wc -l", "exec LINES 0 uniq => wc -l")) {
      JobProgress first = run(program, List.of(a));
      JobProgress second = run(program, List.of(a, b));
      boolean little = program.contains("uniq");
      assertThat(tookFrom(second).isPresent()).as(program).isEqualTo(little);
      assertThat(fixture.output(second.job().id()))
          .asString(UTF_8)
          .isEqualTo(little ? "2\n" : "2000\n");
      ObjectRef kept =
          ObjectRef.current(BucketName.PIECES, new ObjectKey(first.job().id().toString()));
      if (little) {
        fixture.catalog.execute(
            new CatalogCommand.DestroyVersion(
                kept.bucket(),
                kept.key(),
                fixture.catalog.query(new CatalogQuery.GetVersion(kept)).id()));
        assertThat(tookFrom(run(program, List.of(a, b, b)))).contains(second.job().id());
      } else {
        assertThatThrownBy(() -> fixture.catalog.query(new CatalogQuery.GetVersion(kept)))
            .hasMessageContaining("no such object");
      }
    }
  }

  @Test
  void nothingIsTakenOverWhenTheAnswerIsGone() {
    ObjectRef a = fixture.put("a", "one two\n".repeat(1000).getBytes(UTF_8));
    ObjectRef b = fixture.put("b", "three\n".getBytes(UTF_8));
    JobProgress first = run("count", List.of(a, a));
    fixture.catalog.execute(
        new CatalogCommand.DestroyVersion(
            JobFixture.BUCKET, JobFixture.OUT, first.job().output().orElseThrow()));
    JobProgress second = run("count", List.of(a, a, b));
    assertThat(tookFrom(second)).isEmpty();
    assertThat(fixture.output(second.job().id()))
        .isEqualTo(fixture.output(alone("count", List.of(a, a, b)).job().id()));
  }

  @Test
  void aLastLineThatAnotherInputWouldCloseIsNotTakenOver() {
    ObjectRef closed = fixture.put("closed", "one\ntwo\n".repeat(MIB));
    ObjectRef open = fixture.put("open", "one\ntwo".repeat(MIB));
    String program = "exec LINES 0 sed s/$/x/";
    run(program, List.of(open, closed));
    assertThat(lastState()).isEqualTo(Bytes.EMPTY);
    run(program, List.of(closed, open));
    assertThat(lastState()).isNotEqualTo(Bytes.EMPTY);
    List<ObjectRef> more = List.of(closed, open, closed);
    assertThat(fixture.output(run(program, more).job().id()))
        .isEqualTo(fixture.output(alone(program, more).job().id()));
  }

  /// Of the last piece of the last job, as it is kept for later ones.
  private Bytes lastState() {
    return fixture.catalog.executed().reversed().stream()
        .filter(CatalogCommand.PublishJob.class::isInstance)
        .map(CatalogCommand.PublishJob.class::cast)
        .findFirst()
        .flatMap(CatalogCommand.PublishJob::parts)
        .map(parts -> parts.groups().getLast().pieces().getLast().state())
        .orElseThrow();
  }

  @Test
  void aFreshJobTakesNothingOver() {
    ObjectRef a = fixture.put("a", "one two\n".repeat(1000).getBytes(UTF_8));
    ObjectRef b = fixture.put("b", "three\n".getBytes(UTF_8));
    run("grep o", List.of(a, a));
    JobProgress fresh =
        fixture.awaitEnd(
            fixture
                .jobs()
                .submit(request(JobRequest.Reuse.FRESH, "grep o", List.of(a, a, b)))
                .job()
                .id());
    assertThat(tookFrom(fresh)).isEmpty();
    assertThat(tookFrom(run("grep o", List.of(a, a, b, b)))).contains(fresh.job().id());
  }

  @Test
  void whatWasTakenOverOutlivesARestart() {
    SplittableRandom random = new SplittableRandom(4);
    List<ObjectRef> inputs = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      inputs.add(fixture.put("in" + i, text(random, 2 * MIB)));
    }
    JobProgress first = run("grep e", inputs);
    inputs.add(1, fixture.put("added", text(random, 3 * MIB)));
    // Accepted, and nothing run: the node stops at once.
    JobId id =
        fixture.jobs().submit(request(JobRequest.Reuse.ALLOWED, "grep e", inputs)).job().id();
    fixture.restart();
    fixture.jobs().resumeAll();
    JobProgress end = fixture.awaitEnd(id);
    assertThat(end.job().state()).isEqualTo(JobState.SUCCEEDED);
    assertThat(end.job().provenance().orElseThrow().tookFrom()).contains(first.job().id());
    assertThat(fixture.output(id)).isEqualTo(fixture.output(alone("grep e", inputs).job().id()));
  }
}
