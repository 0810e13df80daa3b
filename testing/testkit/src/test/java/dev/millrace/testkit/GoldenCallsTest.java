package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.wire.catalog.CallCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Compares every call and answer with fixed bytes. Each line of a resource has the form `NAME HEX
/// VALUE`. The lines never change. So a failure here means that this version reads or writes a
/// value differently from an earlier one. When a kind has no line, the test fails and prints the
/// line to add.
final class GoldenCallsTest {
  /// The seed of all values, also for new kinds.
  private static final long SEED = 834;

  private static final CommandId ID = new CommandId(new Id128(5, 6), 9, 7);
  private static final int FIELDS = 3;
  private static final int TEXT_LIMIT = 1 << 20;

  /// The fields of later formats when they are not set. Such a value has the bytes of format 7.
  private static final Pattern UNSET =
      Pattern.compile(
          ", (?:owner=Optional.empty|recordStart=, recordLines=0|volunteers=NONE"
              + "|format=0|folderMillis=\\{}|(?:nullVersion|restores|extendsMissing)=false|(?:notes|removals)=\\[]|"
              + Pattern.quote("details=" + ObjectDetails.NONE)
              + "|"
              + Pattern.quote("settings=" + BucketSettings.VERSIONED)
              + "|"
              + Pattern.quote("usage=" + ResourceUsage.NONE)
              + "|volunteers=VolunteerWork\\[pieces=0, unchecked=0]|(?:volunteer|evidence|origin|sandbox|overwrite|step|asOf|run|errorInfo|shared)=Optional.empty)");

  /// @param text the value as text, so that the test detects two exchanged fields of the same type
  private record Golden(String hex, String text) {
    static Golden of(byte[] bytes, String text) {
      return new Golden(HexFormat.of().formatHex(bytes), text);
    }

    byte[] bytes() {
      return HexFormat.of().parseHex(hex);
    }

    String line(String name) {
      return name + " " + hex + " " + text;
    }
  }

  @Test
  void callsAreWrittenAndReadAsEver() throws IOException {
    RandomCalls calls = new RandomCalls(new SplittableRandom(SEED), 1);
    Map<String, Golden> golden = golden("calls.txt");
    for (CatalogCommand<?> command : calls.commands()) {
      String name = command.getClass().getSimpleName();
      Golden written =
          require(golden, name, Golden.of(CallCodec.encodeCall(ID, command), text(command)));
      CallCodec.Call.Execution read =
          (CallCodec.Call.Execution) CallCodec.readCall(written.bytes());
      assertThat(read.id()).isEqualTo(ID);
      assertThat(text(read.command())).as(name).isEqualTo(written.text());
      assertThat(CallCodec.encodeCall(read.id(), read.command()))
          .as(name)
          .isEqualTo(written.bytes());
    }
    for (CatalogQuery<?> query : calls.queries()) {
      String name = query.getClass().getSimpleName();
      Golden written = require(golden, name, Golden.of(CallCodec.encodeCall(query), text(query)));
      CallCodec.Call.Read read = (CallCodec.Call.Read) CallCodec.readCall(written.bytes());
      assertThat(text(read.query())).as(name).isEqualTo(written.text());
      assertThat(CallCodec.encodeCall(read.query())).as(name).isEqualTo(written.bytes());
    }
  }

  @Test
  void answersAreWrittenAndReadAsEver() throws IOException {
    RandomCalls calls = new RandomCalls(new SplittableRandom(SEED), 1);
    Map<String, Golden> golden = golden("answers.txt");
    calls.commands().forEach(command -> answer(golden, calls, command));
    calls.queries().forEach(query -> answer(golden, calls, query));
    MillraceException failure = new MillraceException(ErrorCode.NO_SUCH_JOB, "it: broke: go");
    Golden written =
        require(golden, "Failure", Golden.of(CallCodec.encodeResponse(failure), "it: broke: go"));
    assertThat(CallCodec.encodeResponse(failure)).isEqualTo(written.bytes());
  }

  private static <R> void answer(
      Map<String, Golden> golden, RandomCalls calls, CatalogCommand<R> command) {
    R result = calls.answer(command);
    String name = command.getClass().getSimpleName();
    Golden written =
        require(golden, name, Golden.of(CallCodec.encodeResponse(command, result), text(result)));
    R read = CallCodec.readResponse(command, written.bytes());
    assertThat(text(read)).as(name).isEqualTo(written.text());
    assertThat(CallCodec.encodeResponse(command, read)).as(name).isEqualTo(written.bytes());
  }

  private static <R> void answer(
      Map<String, Golden> golden, RandomCalls calls, CatalogQuery<R> query) {
    R result = calls.answer(query);
    String name = query.getClass().getSimpleName();
    Golden written =
        require(golden, name, Golden.of(CallCodec.encodeResponse(query, result), text(result)));
    R read = CallCodec.readResponse(query, written.bytes());
    assertThat(text(read)).as(name).isEqualTo(written.text());
    assertThat(CallCodec.encodeResponse(query, read)).as(name).isEqualTo(written.bytes());
  }

  private static Golden require(Map<String, Golden> golden, String name, Golden now) {
    assertThat(golden)
        .withFailMessage("no line for %s: add%n%s", name, now.line(name))
        .containsKey(name);
    return Objects.requireNonNull(golden.get(name));
  }

  /// The value in one line, the same in every run. Sets are sorted, because they have no fixed
  /// order.
  private static String text(Object value) {
    String text =
        value instanceof Set<?> set
            ? set.stream()
                .map(Object::toString)
                .sorted(Comparator.naturalOrder())
                .toList()
                .toString()
            : value.toString();
    return Text.printable(UNSET.matcher(text).replaceAll(""), TEXT_LIMIT);
  }

  private static Map<String, Golden> golden(String resource) throws IOException {
    Map<String, Golden> golden = new LinkedHashMap<>();
    try (InputStream in =
        Objects.requireNonNull(GoldenCallsTest.class.getResourceAsStream(resource), resource)) {
      List<String> lines = new String(in.readAllBytes(), UTF_8).lines().toList();
      for (String line : lines) {
        String[] fields = line.split(" ", FIELDS);
        golden.put(fields[0], new Golden(fields[1], fields.length == FIELDS ? fields[2] : ""));
      }
    }
    return golden;
  }
}
