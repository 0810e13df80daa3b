package dev.millrace.system.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.net.duty.Duty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The table in `docs/design/background-tasks.md` is generated from [Duty].
final class DutyTableTest {
  private static final String HEAD =
      "| duty | where | every | overdue after | while paused | what it does |\n|---|---|---|---|---|---|\n";

  @Test
  void theTableIsThatOfTheCode() throws IOException {
    Path page = Repository.here().root().resolve("docs/design/background-tasks.md");
    String table =
        Stream.of(Duty.values())
            .map(DutyTableTest::row)
            .collect(Collectors.joining("", HEAD, "\n"));
    if (Boolean.getBoolean("millrace.write-docs")) {
      String text = Files.readString(page);
      int start = text.indexOf(HEAD);
      Files.writeString(
          page, text.substring(0, start) + table + text.substring(text.indexOf("\n\n", start) + 2));
    }
    assertThat(Files.readString(page).contains(table))
        .withFailMessage(
            "docs/design/background-tasks.md is outdated: rerun with -Dmillrace.write-docs=true")
        .isTrue();
  }

  private static String row(Duty duty) {
    return "| `%s` | %s | %s | %s | %s | %s |\n"
        .formatted(
            duty.label(),
            duty.scope().description(),
            words(duty.period()),
            words(duty.progressTimeout()),
            duty.waitsInPause() ? "waits" : "runs",
            duty.purpose());
  }

  private static String words(Duration period) {
    if (period.toMinutes() > 0) {
      return period.toMinutes() + " min";
    }
    return period.toSeconds() > 0 ? period.toSeconds() + " s" : period.toMillis() + " ms";
  }
}
