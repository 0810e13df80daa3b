package dev.millrace.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.access.Role;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobState;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import dev.millrace.node.console.ConsoleUser.Answer;
import dev.millrace.node.fixture.Lab;
import dev.millrace.node.rules.AbstractRulesTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The console replaces or deletes results only after it has listed them.
@Tag("slow")
final class ConsoleReplaceTest {
  private static final AtomicInteger BUCKETS = new AtomicInteger();

  private static ConsoleNode console;
  private static ConsoleUser user;

  private String bucket = "";

  @BeforeAll
  static void start(@TempDir Path home) {
    console = new ConsoleNode(home);
    user = console.add("adam", Role.ADMINISTRATOR);
  }

  @AfterAll
  static void stop() {
    console.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theReplaceDialogListsWhatTheJobDeletes(boolean versioned) {
    use(versioned);
    put("in/x", "1\n2\n");
    finish(split(1));
    put("out/x/notes", "mine");
    put("out/unrelated", "mine");

    Answer dialog = split(2);

    assertThat(listed(dialog, "will be deleted")).containsExactly("out/x/xaa", "out/x/xab");
    assertThat(listed(dialog, "if the job writes")).containsExactly("out/x/notes");
    assertThat(dialog.text()).doesNotContain("unrelated");
    String page = finish(confirm(dialog));
    assertThat(keys("out/")).containsExactly("out/unrelated", "out/x/notes", "out/x/xaa");
    assertThat(user.get(page).text()).contains("eleted earlier results", "x/xab");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resultsThatArriveAfterThePreviewAreKept(boolean versioned) {
    use(versioned);
    put("in/x", "1\n2\n");
    finish(split(1));
    Answer dialog = split(3);
    put("in/x", "1\n2\n3\n");
    finish(confirm(split(1)));

    String page = finish(confirm(dialog));

    assertThat(user.get(page).text()).contains("in the meantime");
    assertThat(keys("out/")).map(this::read).containsExactly("1\n", "2\n", "3\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/again", "/retry"})
  void repeatingAFailedJobOfTheApiListsTheFilesThatItReplaces(String action) {
    use(/* versioned= */ false);
    put("in/x", "not compressed");
    JobInfo failed = Lab.run(console.node(), decompress());
    assertThat(failed.state()).isEqualTo(JobState.FAILED);
    put("out/x", "theirs");

    Answer dialog = user.post("/jobs/" + failed.id() + action);

    assertThat(listed(dialog, "will be replaced")).containsExactly("out/x");
    put("out/x", "theirs, edited");
    assertThat(confirm(dialog).text()).contains("out/x", "in the meantime");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void analysingAgainListsTheEarlierResult(boolean versioned) {
    use(versioned);
    put("bed.csv", AbstractRulesTest.TABLE);
    analyse();
    awaitNewestJob();

    Answer stale = analyse();
    assertThat(listed(stale, "Earlier results")).contains("analyses/bed.csv/report.json");
    put("analyses/bed.csv/cleaned.csv", "corrected");

    assertThat(confirm(stale).text()).contains("cleaned.csv", "in the meantime");
    assertThat(read("analyses/bed.csv/cleaned.csv")).isEqualTo("corrected");
    assertThat(confirm(analyse()).text()).contains("Started analysing");
    awaitNewestJob();
  }

  private Answer analyse() {
    return user.post("/analyses/" + bucket + "/start", "file", "bed.csv");
  }

  private JobRequest decompress() {
    return new JobRequest(
        new Program.Instruction("decompress", List.of()),
        List.of(Lab.ref(bucket + "/in/x")),
        List.of("x"),
        Optional.of(new BucketName(bucket)),
        Optional.of(new ObjectKey("out/x")),
        JobOptions.USUAL,
        JobRequest.Reuse.ALLOWED,
        List.of());
  }

  private Answer split(int lines) {
    return user.post(
        "/jobs",
        "program",
        "split",
        "option-lines",
        lines + "",
        "path",
        bucket + "/in/",
        "each",
        "on",
        "output",
        bucket + "/out/",
        "replace",
        "on");
  }

  private List<String> listed(Answer dialog, String title) {
    return dialog.one("[role=group][aria-label*=" + title + "]").select("li").eachText().stream()
        .map(name -> name.substring(bucket.length() + 1))
        .toList();
  }

  private static Answer confirm(Answer dialog) {
    return user.submit(dialog.one("form"));
  }

  /// Waits for the job that a response has started, and returns the address of its page.
  private static String finish(Answer started) {
    String page = started.header("Location") + started.header("Millrace-Next");
    assertThat(page).as(started.text()).startsWith("/jobs/");
    await(JobId.parse(page.substring("/jobs/".length())));
    return page;
  }

  private static void awaitNewestJob() {
    await(console.node().jobs().list().getFirst().job().id());
  }

  private static void await(JobId job) {
    Lab.ended(console.node(), console.node().jobs().progress(job));
  }

  private void use(boolean versioned) {
    bucket = "lab" + BUCKETS.incrementAndGet();
    BucketSettings settings = versioned ? BucketSettings.VERSIONED : BucketSettings.UNVERSIONED;
    console.node().files().objects().createBucket(new BucketName(bucket), settings);
  }

  private void put(String key, String text) {
    console.put(bucket, key, text);
  }

  private String read(String key) {
    return Lab.get(console.node(), Lab.ref(bucket + "/" + key));
  }

  private List<String> keys(String folder) {
    return console
        .node()
        .files()
        .list(ListRequest.all(new BucketName(bucket), folder))
        .entries()
        .stream()
        .map(it -> it.key().value())
        .toList();
  }
}
