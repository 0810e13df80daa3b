package dev.millrace.system.campaign;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.Jobs;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.system.campaign.S3Gateway.Answer;
import dev.millrace.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One job after the other runs a program over the same files. A job may fail under faults. It must
/// end, and publish the right result once if it has succeeded, and nothing otherwise.
final class JobWorkload implements Workload {
  private static final List<String> INPUTS = List.of("a", "b", "c");
  private static final int CHECKSUM_INPUT_BYTES = 300_000;

  /// Together, the inputs are several times the size at which a pipeline is split.
  private static final int LINES_PER_INPUT = 100_000;

  private final Testbed testbed;
  private final BucketName bucket;
  private final Program program;
  private final List<byte[]> contents;
  private final String result;
  private final List<JobInfo> ended = new ArrayList<>();
  private @Nullable JobId running;
  private int sent;

  private JobWorkload(
      Testbed testbed, String bucket, Program program, List<byte[]> contents, String result) {
    this.testbed = testbed;
    this.bucket = new BucketName(bucket);
    this.program = program;
    this.contents = contents;
    this.result = result;
  }

  /// Runs a built-in instruction.
  static JobWorkload checksums(Testbed testbed) {
    List<byte[]> contents = new ArrayList<>();
    var result = new StringBuilder();
    for (String name : INPUTS) {
      contents.add(name.repeat(CHECKSUM_INPUT_BYTES).getBytes(UTF_8));
      result.append(Contents.md5(contents.getLast())).append("  ").append(name).append('\n');
    }
    return new JobWorkload(
        testbed,
        "jobs",
        new Program.Instruction("checksum", List.of("md5")),
        contents,
        result.toString());
  }

  /// Runs a shell pipeline that Millrace plans: it counts in each piece, and merges the counts.
  static JobWorkload plannedPipelines(Testbed testbed) {
    var random = new SplittableRandom(1);
    List<byte[]> contents = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    while (contents.size() < INPUTS.size()) {
      var text = new StringBuilder();
      for (int line = 0; line < LINES_PER_INPUT; line++) {
        String client = "client" + random.nextInt(100, 1000);
        counts.merge(client, 1, Integer::sum);
        text.append(line).append(' ').append(client).append('\n');
      }
      contents.add(text.toString().getBytes(UTF_8));
    }
    var result = new StringBuilder();
    counts.forEach(
        (client, count) -> result.append(String.format(Locale.ROOT, "%7d %s\n", count, client)));
    var program =
        new Program.Executable(
            "cut -d' ' -f2 | sort | uniq -c",
            Program.Cut.EXACT,
            Optional.empty(),
            /* files= */ false,
            List.of());
    return new JobWorkload(testbed, "planned-pipelines", program, contents, result.toString());
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    testbed.createVersionedBucket(bucket.toString());
    for (int i = 0; i < INPUTS.size(); i++) {
      String path = bucket + "/" + INPUTS.get(i);
      byte[] bytes = contents.get(i);
      Await.until("an input", () -> testbed.gateways().getFirst().put(path, bytes), Answer::ok);
    }
    clients.repeat(
        bucket.toString(),
        8000,
        _ -> {
          if (isIdle()) {
            submit();
          }
        });
  }

  private void submit() {
    var request =
        new Jobs.JobRequest(
            program,
            INPUTS.stream().map(name -> ObjectRef.current(bucket, new ObjectKey(name))).toList(),
            INPUTS,
            Optional.of(bucket),
            Optional.of(new ObjectKey("results/" + sent++)),
            Jobs.JobRequest.Reuse.APART);
    running = testbed.client().jobs().submit(request).job().id();
  }

  private boolean isIdle() {
    if (running == null) {
      return true;
    }
    JobInfo job = testbed.client().jobs().progress(running).job();
    if (!job.state().ended()) {
      return false;
    }
    running = null;
    ended.add(job);
    job.failure()
        .ifPresentOrElse(
            why -> testbed.journal().tolerate("job failed", why),
            () -> testbed.journal().count(succeeded()));
    return true;
  }

  @Override
  public List<String> required() {
    return List.of(succeeded());
  }

  private String succeeded() {
    return "done: job in " + bucket;
  }

  @Override
  public void settle() throws Exception {
    Await.until("the end of the last job", this::isIdle, Boolean::booleanValue);
  }

  @Override
  public void check(Inventory stored) {
    List<String> once = List.of(Contents.md5(result.getBytes(UTF_8)));
    for (JobInfo job : ended) {
      List<String> published = stored.of(bucket + "/" + job.spec().outputKey());
      if (!published.equals(job.state() == JobState.SUCCEEDED ? once : List.of())) {
        testbed
            .journal()
            .violation(
                "job %s has %s, and published %s; the result is %s"
                    .formatted(job.id(), job.state(), published, once));
      }
    }
  }
}
