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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One job after the other computes the checksums of some files. A job may fail under faults. It
/// must end, and publish the right result once if it has succeeded, and nothing otherwise.
final class JobWorkload implements Workload {
  private static final BucketName BUCKET = new BucketName("jobs");
  private static final List<String> INPUTS = List.of("a", "b", "c");
  private static final int INPUT_BYTES = 300_000;
  private static final String SUCCEEDED = "done: job";

  private final Testbed testbed;
  private final StringBuilder result = new StringBuilder();
  private final List<JobInfo> ended = new ArrayList<>();
  private @Nullable JobId running;
  private int sent;

  JobWorkload(Testbed testbed) {
    this.testbed = testbed;
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    testbed.createVersionedBucket(BUCKET.toString());
    for (String name : INPUTS) {
      byte[] bytes = name.repeat(INPUT_BYTES).getBytes(UTF_8);
      Await.until(
          "an input",
          () -> testbed.gateways().getFirst().put(BUCKET + "/" + name, bytes),
          Answer::ok);
      result.append(Contents.md5(bytes)).append("  ").append(name).append('\n');
    }
    clients.repeat(
        "job",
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
            new Program.Instruction("checksum", List.of("md5")),
            INPUTS.stream().map(name -> ObjectRef.current(BUCKET, new ObjectKey(name))).toList(),
            INPUTS,
            Optional.of(BUCKET),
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
            () -> testbed.journal().count(SUCCEEDED));
    return true;
  }

  @Override
  public List<String> required() {
    return List.of(SUCCEEDED);
  }

  @Override
  public void settle() throws Exception {
    Await.until("the end of the last job", this::isIdle, Boolean::booleanValue);
  }

  @Override
  public void check(Inventory stored) {
    List<String> once = List.of(Contents.md5(result.toString().getBytes(UTF_8)));
    for (JobInfo job : ended) {
      List<String> published = stored.of(BUCKET + "/" + job.spec().outputKey());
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
