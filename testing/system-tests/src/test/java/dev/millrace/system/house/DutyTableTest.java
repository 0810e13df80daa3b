package dev.millrace.system.house;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.net.duty.Duty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The tables in `docs/design/background-tasks.md` are generated from [Duty].
final class DutyTableTest {
  private static final String HEAD = "\n| duty | every | what it does |\n|---|---|---|\n";
  private static final String FIRST_LINE = "\nOn the leader:\n";
  private static final String LINE_AFTER = "\n`DutyTableTest` generates";

  /// The page states this timeout once, and the tables only the exceptions.
  private static final Duration USUAL_TIMEOUT = Duration.ofMinutes(2);

  @Test
  void theTablesAreThoseOfTheCode() throws IOException {
    Path page = Repository.here().root().resolve("docs/design/background-tasks.md");
    StringBuilder tables = new StringBuilder();
    Stream.of(Duty.values())
        .collect(
            groupingBy(
                duty -> duty.scope().description(),
                LinkedHashMap::new,
                mapping(DutyTableTest::row, joining("", HEAD, ""))))
        .forEach((place, table) -> tables.append("\nOn " + place + ":\n" + table));
    String text = Files.readString(page);
    String expected =
        text.substring(0, text.indexOf(FIRST_LINE))
            + tables
            + text.substring(text.indexOf(LINE_AFTER));
    if (Boolean.getBoolean("millrace.write-docs")) {
      Files.writeString(page, expected);
    }
    assertThat(Files.readString(page))
        .withFailMessage(
            "docs/design/background-tasks.md is outdated: rerun with -Dmillrace.write-docs=true")
        .isEqualTo(expected);
  }

  private static String row(Duty duty) {
    Duration timeout = duty.progressTimeout();
    return "| `%s` | %s | %s%s%s |\n"
        .formatted(
            duty.label(),
            words(duty.period()),
            duty.purpose(),
            duty.waitsInPause() ? "; waits while paused" : "",
            timeout.equals(USUAL_TIMEOUT) ? "" : "; overdue after " + words(timeout));
  }

  private static String words(Duration period) {
    if (period.toMinutes() > 0) {
      return period.toMinutes() + " min";
    }
    return period.toSeconds() > 0 ? period.toSeconds() + " s" : period.toMillis() + " ms";
  }
}
