package dev.millrace.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.task.JobHistory;
import dev.millrace.testkit.RandomJobs;
import dev.millrace.testkit.RandomValues;
import dev.millrace.wire.FeatureFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ErrorInfoRowsTest extends AbstractResultsTest {
  private static final ErrorInfo INFO =
      ErrorInfo.of(ErrorCode.PROGRAM_FAILED).with(ErrorInfo.INPUT, "patient-7.csv");

  /// Fails a job with a message that advises a retry, whereas its details don't.
  private Job failedInFormat(int format) {
    makeBuckets();
    JobId id = accept(Optional.empty());
    TaskFailure task =
        new RandomJobs(new RandomValues(new SplittableRandom(1), 1))
            .failure()
            .with(ErrorMessage.of(INFO, "why"));
    String message = "run 'millrace retry " + id + " --failed'";
    CatalogCommand<?> end =
        new CatalogCommand.EndJob(
            id, JobState.FAILED, message, List.of(task), false, JobHistory.NONE, Optional.of(INFO));
    core.apply(
        new Applied(1, index++), new EntryCodec.Entry(index, List.of(end), List.of(), format));
    return ask(new CatalogQuery.GetJob(id));
  }

  @Test
  void aReleasedFormatKeepsOnlyTheMessages() {
    Job job = failedInFormat(FeatureFormat.RELEASE_06);

    assertThat(job.errorInfo()).isEmpty();
    assertThat(job.failures().getFirst().errorInfo()).isEmpty();
    assertThat(JobInfo.of(job).canRetryFailed()).isFalse();
  }

  @Test
  void theDetailsAreKeptUntilAnInputIsErased() {
    Job job = failedInFormat(FeatureFormat.RELEASE_07);

    assertThat(job.errorInfo()).contains(INFO);
    assertThat(job.failures().getFirst().errorInfo()).contains(INFO);
    assertThat(JobInfo.of(job).canRetryFailed()).isFalse();

    run(new CatalogCommand.RedactJob(job.id()));

    assertThat(ask(new CatalogQuery.GetJob(job.id())).toString()).doesNotContain("patient-7");
  }
}
