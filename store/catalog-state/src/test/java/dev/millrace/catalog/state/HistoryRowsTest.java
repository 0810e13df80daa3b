package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Text;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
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

final class HistoryRowsTest extends AbstractResultsTest {
  private final JobHistory history =
      new RandomJobs(new RandomValues(new SplittableRandom(1), 1)).history();

  @Test
  void anOlderFormatKeepsNoHistory() {
    makeBuckets();
    JobId id = accept(Optional.empty());
    List<String> before = rows();
    CatalogCommand<?> command = new CatalogCommand.RecordTasks(id, List.of(), history, false);

    core.apply(
        new Applied(1, index++),
        new EntryCodec.Entry(index, List.of(command), List.of(), FeatureFormat.CLUSTER));

    assertThat(rows()).isEqualTo(before);
  }

  @Test
  void aForgottenJobLeavesNoRow() {
    makeBuckets();
    List<String> before = rows();
    JobId id = accept(Optional.empty());
    run(
        new CatalogCommand.EndJob(
            id,
            JobState.CANCELLED,
            "it: was: so",
            List.of(),
            false,
            history,
            /* errorInfo= */ Optional.empty()));
    assertThat(ask(new CatalogQuery.GetHistory(id, 0))).isEqualTo(history);

    run(new CatalogCommand.ForgetJob(id));

    // The job's sources were a general record, which took a revision.
    String revision = "META " + Text.hex("counter.revision".getBytes(UTF_8)) + " ";
    assertThat(rows()).filteredOn(row -> !row.startsWith(revision)).isEqualTo(before);
  }
}
