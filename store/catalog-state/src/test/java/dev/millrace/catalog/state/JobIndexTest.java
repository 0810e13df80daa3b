package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.base.Text;
import dev.millrace.catalog.state.CatalogTables.Applied;
import dev.millrace.model.Job;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.testkit.TestCommands;
import dev.millrace.testkit.TestValues;
import dev.millrace.wire.FeatureFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JobIndexTest extends AbstractResultsTest {
  private static final int JOBS = 2 * JobIndex.STEP_JOBS + 100;
  private static final Optional<String> ANNA = Optional.of("anna");
  private static final CatalogQuery.CountJobs COUNT = new CatalogQuery.CountJobs(Optional.empty());

  private int rowsRead;

  @Override
  Object run(CatalogCommand<?> command) {
    var entry = new EntryCodec.Entry(index, List.of(command), List.of(), format);
    CatalogCore.Outcome outcome = core.apply(new Applied(1, index++), entry).getFirst();
    return ((CatalogCore.Outcome.Executed) outcome).result();
  }

  private JobId accept(String owner) {
    JobId id = new JobId(new Id128(1, ++made));
    JobSpec spec =
        TestValues.jobSpec(PROGRAM, List.of(), List.of(), BUCKET, new ObjectKey("out"))
            .ownedBy(Optional.of(new JobOwner(owner, owner)));
    run(TestCommands.acceptJob(id, spec, key(made)));
    return id;
  }

  private JobId cancel(JobId id) {
    run(TestCommands.endJob(id, JobState.CANCELLED, "job: cancelled: go on"));
    return id;
  }

  private void publishMany() {
    for (int i = 0; i < JOBS; i++) {
      publish(accept("bert"));
    }
  }

  /// Answers a query, and counts the rows that it reads.
  private <R> R counted(CatalogQuery<R> query) {
    return new Queries(
            new CatalogView() {
              @Override
              public byte @Nullable [] get(Table table, byte[] key) {
                rowsRead++;
                return tables.get(table, key);
              }

              @Override
              public RowCursor rowsBefore(Table table, byte @Nullable [] end) {
                RowCursor cursor = tables.rowsBefore(table, end);
                return new RowCursor() {
                  @Override
                  public void seek(byte[] key) {
                    cursor.seek(key);
                  }

                  @Override
                  public boolean valid() {
                    return cursor.valid();
                  }

                  @Override
                  public void next() {
                    rowsRead++;
                    cursor.next();
                  }

                  @Override
                  public byte[] key() {
                    return cursor.key();
                  }

                  @Override
                  public byte[] value() {
                    return cursor.value();
                  }

                  @Override
                  public void close() {
                    cursor.close();
                  }
                };
              }
            })
        .execute(query);
  }

  private List<JobId> found(CatalogQuery<Page<Job>> query) {
    return counted(query).map(Job::id).entries();
  }

  @Test
  void aFewOldJobsAreFoundWithoutReadingTheOthers() {
    makeBuckets();
    JobId unfinished = accept("bert");
    JobId cancelled = cancel(accept("anna"));
    JobId withoutAnswer = accept("anna");
    StoredVersion answer = publish(withoutAnswer);
    publishMany();
    destroy(answer);

    assertThat(found(new CatalogQuery.FindJobs(JobFilter.UNFINISHED, Optional.empty(), 100)))
        .containsExactly(unfinished);
    assertThat(found(new CatalogQuery.FindJobs(JobFilter.ofOwner(ANNA), Optional.empty(), 100)))
        .containsExactly(withoutAnswer, cancelled);
    assertThat(found(new CatalogQuery.FindUnusedJobs(Optional.empty(), 100)))
        .containsExactly(withoutAnswer, cancelled);
    assertThat(counted(COUNT)).contains(new JobCounts(1, 0, JOBS + 1, 0, 1));
    assertThat(counted(new CatalogQuery.CountJobs(ANNA))).contains(new JobCounts(0, 0, 1, 0, 1));
    assertThat(rowsRead).isLessThan(30);
  }

  @Test
  void jobsOfFormat8AreIndexedInStepsWhileTheyChange() {
    format = FeatureFormat.RECORDS;
    makeBuckets();
    JobId oldest = accept("anna");
    JobId forgotten = cancel(accept("anna"));
    JobId stays = accept("anna");
    publishMany();
    JobId newest = accept("anna");
    // A master of release 0.2 must get the same tables.
    assertThat(rows()).noneMatch(row -> row.contains(Text.hex("job-index/".getBytes(UTF_8))));
    assertThat(EntryCodec.requiredFormat(new CatalogCommand.IndexJobs())).isGreaterThan(format);

    format = FeatureFormat.INDEXES;
    cancel(newest);
    cancel(oldest);
    run(new CatalogCommand.ForgetJob(forgotten));
    JobId later = accept("anna");
    run(new CatalogCommand.IndexJobs());
    assertThat(ask(COUNT)).isEmpty();
    assertThat(found(new CatalogQuery.FindJobs(JobFilter.UNFINISHED, Optional.empty(), 2)))
        .as("nothing is passed over yet")
        .containsExactly(later, newest);

    run(new CatalogCommand.IndexJobs());
    assertThat(ask(COUNT)).contains(new JobCounts(2, 0, JOBS, 0, 2));
    assertThat(found(new CatalogQuery.FindJobs(JobFilter.UNFINISHED, Optional.empty(), 2)))
        .containsExactly(later, stays);
    Invariants.check(tables);
    List<String> complete = rows();
    run(new CatalogCommand.IndexJobs());
    assertThat(rows()).isEqualTo(complete);
  }
}
