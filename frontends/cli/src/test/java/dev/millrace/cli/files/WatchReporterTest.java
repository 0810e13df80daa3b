package dev.millrace.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.WatcherOperations.WatcherReport;
import dev.millrace.model.BucketName;
import dev.millrace.sync.Destination;
import dev.millrace.sync.watch.WatchStatus;
import dev.millrace.testkit.SettableClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class WatchReporterTest {
  private final SettableClock clock = new SettableClock(0);
  private final List<WatcherReport> attempts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final WatchReporter reporter =
      new WatchReporter(
          this::status, Optional.empty(), Optional.empty(), this::receive, warnings::add, clock);
  private Optional<ErrorCode> refusal = Optional.empty();
  private Optional<Instant> upload = Optional.empty();
  private Instant progress = Instant.EPOCH;
  private List<String> problems = List.of();
  private boolean hung;

  private WatchStatus status() {
    return new WatchStatus(
        Path.of("/scans"),
        new Destination(new BucketName("lab"), "in/"),
        Instant.EPOCH,
        Optional.of(progress),
        upload,
        progress,
        Optional.empty(),
        problems);
  }

  private void receive(WatcherReport report) {
    attempts.add(report);
    if (refusal.isPresent()) {
      throw new MillraceException(refusal.get(), "refused");
    }
  }

  private void runMinutes(int minutes) {
    for (long i = Duration.ofMinutes(minutes).dividedBy(WatchReporter.TICK); i > 0; i--) {
      clock.advanceMillis(WatchReporter.TICK.toMillis());
      progress = hung ? progress : Instant.ofEpochMilli(clock.currentMillis());
      reporter.tick();
    }
  }

  @Test
  void anIdleWatcherChecksInEveryFiveMinutes() {
    runMinutes(60);
    assertThat(attempts).hasSize(12).allMatch(it -> it.problems().isEmpty());
  }

  @Test
  void anUploadIsReportedSoonAndOnlyOnce() {
    runMinutes(2);
    upload = Optional.of(progress);
    runMinutes(6);
    assertThat(attempts)
        .map(WatcherReport::uploadAgeMillis)
        .containsExactly(Optional.empty(), Optional.of(10_000L), Optional.empty());
  }

  @Test
  void aChangeIsReportedByTheSecondTickEvenIfOneProblemReplacesAnother() {
    problems = List.of("the drive is missing");
    reporter.tick();
    problems = List.of("the quota is full");
    reporter.tick();
    reporter.tick();
    upload = Optional.of(progress);
    reporter.tick();
    reporter.tick();
    assertThat(attempts).hasSize(3);
    assertThat(attempts.get(1).problems()).containsExactly("the quota is full");
    assertThat(attempts.get(2).uploadAgeMillis()).isPresent();
  }

  @Test
  void aHungScanIsReportedButAJumpOfTheClockIsNot() {
    runMinutes(1);
    hung = true;
    clock.advanceMillis(Duration.ofHours(14).toMillis());
    runMinutes(4);
    assertThat(attempts).allMatch(it -> it.problems().isEmpty());
    runMinutes(3);
    assertThat(attempts.getLast().problems()).singleElement().asString().contains("no progress");
    hung = false;
    runMinutes(1);
    assertThat(attempts.getLast().problems()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"INVALID_ARGUMENT", "UNSUPPORTED"})
  void aRefusalCausesOneWarningAndIsAskedAgainLater(ErrorCode code) {
    refusal = Optional.of(code);
    runMinutes(15);
    reporter.reportExit(Optional.empty());
    assertThat(attempts).hasSize(4);
    assertThat(warnings).singleElement().asString().contains("uploads continue");
  }

  @Test
  void anOutageIsRetriedSoonWithoutAWarning() {
    refusal = Optional.of(ErrorCode.UNAVAILABLE);
    upload = Optional.of(progress);
    runMinutes(1);
    assertThat(attempts).hasSize(3).allMatch(it -> it.uploadAgeMillis().isPresent());
    assertThat(warnings).isEmpty();
  }
}
