package dev.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.api.JobJson;
import dev.millrace.client.api.JobOperations.Attempts;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpread;
import dev.millrace.model.task.JobHistory;
import dev.millrace.testkit.RandomJobs;
import dev.millrace.testkit.RandomValues;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What the API says about where jobs run is read as it was written.
final class WorkJsonTest {
  private final RandomValues values = new RandomValues(new SplittableRandom(1), 1);
  private final RandomJobs jobs = new RandomJobs(values);

  private static JsonObject sent(JsonObject json) {
    return JsonObject.parse(json.bytes());
  }

  @Test
  void aFullPageOfAttemptsNamesTheNext() {
    JobHistory page =
        new JobHistory(
            IntStream.range(0, JobHistory.PAGE_ATTEMPTS).mapToObj(jobs::attempt).toList(),
            List.of(jobs.work()));
    byte[] json = RecordJson.bytes(Attempts.of(page));
    assertThat(RecordJson.read(json, Attempts.class).toHistory()).isEqualTo(page);
    assertThat(JsonObject.parse(json).integer("next")).isEqualTo(JobHistory.PAGE_ATTEMPTS);
    assertThat(RecordJson.fields(Attempts.of(page.page(1)))).doesNotContainKey("next");
  }

  @Test
  void onlyAJobInAClusterHasASpread() {
    JobProgress alone =
        new JobProgress(
            JobInfo.of(jobs.job()),
            1,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            List.of());
    JobSpread spread =
        new JobSpread(List.of(jobs.work()), 3, Optional.of("no worker"), Optional.of("only one"));
    assertThat(sent(JobJson.of(alone)).has("spread")).isFalse();
    assertThat(JobJson.progress(sent(JobJson.of(alone.with(spread)))).spread()).contains(spread);
  }
}
