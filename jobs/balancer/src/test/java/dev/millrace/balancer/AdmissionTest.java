package dev.millrace.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
  private final JobFixture fixture = new JobFixture();
  private final ObjectRef input = fixture.put("in", "abc");

  @AfterEach
  void close() {
    fixture.close();
  }

  private static JobRequest request(
      String program, List<ObjectRef> inputs, List<String> labels, String bucket) {
    return new JobRequest(
        new Program.Instruction(program, List.of()),
        inputs,
        labels,
        Optional.of(new BucketName(bucket)),
        Optional.of(JobFixture.OUT));
  }

  private void assertRefused(JobRequest request, ErrorCode code, String message) {
    assertThatThrownBy(() -> fixture.jobs().submit(request))
        .isInstanceOfSatisfying(MillraceException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
    assertThat(fixture.jobs().list()).isEmpty();
  }

  @Test
  void refusesWhatCannotRunAndSaysWhatToDo() {
    List<ObjectRef> one = List.of(input);
    assertRefused(
        request("cuont", one, List.of("in"), "files"),
        ErrorCode.NO_SUCH_PROGRAM,
        "did you mean 'count'?");
    assertRefused(
        request("count", List.of(), List.of(), "files"),
        ErrorCode.INVALID_ARGUMENT,
        "none given: specify at least one");
    assertRefused(
        request("count", one, List.of(), "files"), ErrorCode.INVALID_ARGUMENT, "0 for 1 inputs");
    assertRefused(
        request("count", one, List.of("é".repeat(2049)), "files"),
        ErrorCode.INVALID_ARGUMENT,
        "it is 4098 bytes long, but the limit is 4096");
    assertRefused(
        request("count", one, List.of("a\0b"), "files"),
        ErrorCode.INVALID_ARGUMENT,
        "NUL character");
    assertRefused(request("count", one, List.of("in"), "nowhere"), ErrorCode.NO_SUCH_BUCKET, "");
    assertRefused(
        request("count", one, List.of("in"), ".results"),
        ErrorCode.INVALID_BUCKET_NAME,
        "is reserved for Millrace");
    assertRefused(
        new JobRequest(
            new Program.Instruction("count", List.of()),
            one,
            List.of("in"),
            Optional.empty(),
            Optional.of(JobFixture.OUT)),
        ErrorCode.INVALID_ARGUMENT,
        "give both, or neither");
    assertRefused(
        new JobRequest(
            new Program.Instruction("compress", List.of("--level=0")),
            one,
            List.of("in"),
            Optional.of(JobFixture.BUCKET),
            Optional.of(JobFixture.OUT)),
        ErrorCode.INVALID_ARGUMENT,
        "1 to 19");
  }

  private JobRequest request(Program program) {
    return new JobRequest(
        program,
        List.of(input),
        List.of("in"),
        Optional.of(JobFixture.BUCKET),
        Optional.of(JobFixture.OUT));
  }

  @Test
  void whatAProgramHasOfTextIsBounded() {
    String mib = "x".repeat(1 << 20);
    assertRefused(
        request(new Program.Instruction("grep", List.of("-F", mib))),
        ErrorCode.INVALID_ARGUMENT,
        "program 'grep': it has 1.00 MiB, more than the 1.00 MiB of text a job may have");
    assertRefused(
        request(new Program.Instruction("count", Collections.nCopies(70_000, ""))),
        ErrorCode.INVALID_ARGUMENT,
        "counting 16 bytes more for each argument: give fewer or shorter ones");
    assertRefused(
        request(
            new Program.Executable(
                mib + "x", Program.Cut.LINES, Optional.empty(), false, List.of())),
        ErrorCode.INVALID_ARGUMENT,
        "send it along with --ship");
    assertRefused(
        request(
            new Program.Executable(
                "cat",
                new Program.Cut(Program.Cut.Unit.RECORDS, 0, "x".repeat(4097)),
                Optional.empty(),
                false,
                List.of())),
        ErrorCode.INVALID_ARGUMENT,
        "record end: it has more than 4096 bytes");
  }

  @Test
  void whatJobsInFlightHaveOfTextIsBounded() {
    String much = "x".repeat(1_000_000);
    for (int i = 0; i < 5; i++) {
      fixture.jobs().submit(request(new Program.Instruction("copy", List.of("--note", much + i))));
    }
    assertThatThrownBy(() -> fixture.submit("copy", input))
        .hasMessageContaining("5 jobs with 5 inputs, 4.77 MiB of arguments")
        .extracting(failure -> ((MillraceException) failure).code())
        .isEqualTo(ErrorCode.BUSY);
    fixture.copy.letAll();
  }

  @Test
  void anInputIsLookedUpOnce() {
    ObjectRef current = ObjectRef.current(JobFixture.BUCKET, input.key());
    fixture.copy.letAll();
    fixture.awaitEnd(fixture.submitFresh("copy", current));
    assertThat(fixture.catalog.asked())
        .filteredOn(query -> query instanceof CatalogQuery.GetVersion)
        .hasSize(1);
  }

  @Test
  void refusesInputsThatAreNotThere() {
    ObjectRef absent = ObjectRef.current(JobFixture.BUCKET, new ObjectKey("absent"));
    assertRefused(
        request("count", List.of(absent), List.of("x"), "files"), ErrorCode.NO_SUCH_KEY, "");
    fixture.catalog.execute(
        new CatalogCommand.AddDeleteMarker(
            JobFixture.BUCKET, input.key(), new VersionId(new Id128(1, 2))));
    ObjectRef deleted = ObjectRef.current(JobFixture.BUCKET, input.key());
    assertRefused(
        request("count", List.of(deleted), List.of("x"), "files"),
        ErrorCode.NO_SUCH_KEY,
        "it was deleted: restore it");
  }

  @Test
  void aJobThatIsNotAcceptedIsNotRun() {
    fixture.catalog.refuseNext(ErrorCode.UNAVAILABLE);
    assertRefused(
        request("count", List.of(input), List.of("in"), "files"), ErrorCode.UNAVAILABLE, "");
  }

  @Test
  void aJobOfWhichNoOneHeardIsCancelled() {
    fixture.catalog.loseReplies(1);
    JobRequest request = request("count", List.of(input), List.of("in"), "files");
    assertThatThrownBy(() -> fixture.jobs().submit(request)).isInstanceOf(MillraceException.class);
    assertThat(fixture.jobs().list()).allMatch(progress -> progress.job().state().ended());
    assertThat(fixture.jobs().resumeAll()).isZero();
  }
}
