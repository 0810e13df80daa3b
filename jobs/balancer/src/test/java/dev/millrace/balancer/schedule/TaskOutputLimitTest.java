package dev.millrace.balancer.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.balancer.JobFixture;
import dev.millrace.base.ByteUnits;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;
import dev.millrace.testkit.TestValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What an instruction writes is bounded, whatever it reads.
final class TaskOutputLimitTest {
  private static final int SIZE = (int) (8 * ByteUnits.MIB);

  private final JobFixture fixture = new JobFixture();

  @AfterEach
  void close() {
    fixture.close();
  }

  private static JobOptions most(long bytes) {
    return new JobOptions(TaskLimits.USUAL.withOutput(bytes), false, Priority.NORMAL);
  }

  private static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(plain);
    }
    return out.toByteArray();
  }

  private JobInfo run(List<String> words, ObjectRef input, JobOptions options) {
    JobRequest request =
        new JobRequest(
            new Program.Instruction(words.getFirst(), words.subList(1, words.size())),
            List.of(input),
            List.of("in"),
            Optional.of(JobFixture.BUCKET),
            Optional.of(JobFixture.OUT),
            options,
            JobRequest.Reuse.FRESH,
            List.of());
    return fixture.awaitEnd(fixture.jobs().submit(request).job().id()).job();
  }

  private void assertStopped(List<String> words, String subject, ObjectRef input) {
    JobInfo job = run(words, input, most(ByteUnits.MIB));
    assertThat(job.state()).as("%s", words).isEqualTo(JobState.FAILED);
    assertThat(job.failure().orElseThrow())
        .startsWith(subject + ": it writes more than the 1.00 MiB allowed for ")
        .contains("--max-output");
    assertThat(job.failures().getFirst().attempt()).as("not tried again").isEqualTo(1);
    assertThat(run(words, input, most(2 * SIZE)).state()).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void aSmallInputThatBecomesLargeIsStopped() throws IOException {
    byte[] bomb = gzip(new byte[SIZE]);
    assertThat(bomb.length).isLessThan(SIZE / 100);
    ObjectRef input = fixture.put("in.gz", bomb);
    assertStopped(List.of("decompress"), "decompress over 'in'", input);
    assertThat(run(List.of("decompress"), input, JobOptions.USUAL).state())
        .isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void allInstructionsHaveTheBound() {
    ObjectRef input = fixture.put("in", "some line\n".repeat(SIZE / 10));
    assertStopped(List.of("sort"), "sort over 'in'", input);
    assertStopped(List.of("split", "-b", "4M"), "split -b 4M over 'in'", input);
    assertStopped(List.of("grep", "some"), "grep some over 'in'", input);
  }

  private static long bound(JobOptions options, Program program, long readBytes) {
    JobSpec spec =
        TestValues.jobSpec(
            program, List.of(), List.of(), JobFixture.BUCKET, new ObjectKey("out"), options);
    return TaskOutputLimit.of(spec, readBytes);
  }

  @Test
  void theUsualBoundGrowsWithWhatIsRead() {
    Program program = new Program.Instruction("decompress", List.of());
    assertThat(bound(JobOptions.USUAL, program, 0)).isEqualTo(4 * ByteUnits.GIB);
    assertThat(bound(JobOptions.USUAL, program, 13 * ByteUnits.MIB)).isEqualTo(4 * ByteUnits.GIB);
    assertThat(bound(JobOptions.USUAL, program, 10 * ByteUnits.GIB))
        .isEqualTo(1000 * ByteUnits.GIB);
    assertThat(bound(JobOptions.USUAL, program, Long.MAX_VALUE / 2)).isEqualTo(Long.MAX_VALUE);
    assertThat(bound(most(5), program, 10 * ByteUnits.GIB)).isEqualTo(5);
  }
}
