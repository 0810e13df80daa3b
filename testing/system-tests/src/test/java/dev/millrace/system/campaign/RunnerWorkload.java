package dev.millrace.system.campaign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RunnerOperations;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunFilter;
import dev.millrace.client.operation.WorkflowOperations.RunId;
import dev.millrace.client.operation.WorkflowOperations.RunState;
import dev.millrace.system.campaign.S3Gateway.Answer;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Folders arrive in an inbox, and a `workflow --watch` process joins the files of each. The runner
/// is killed and restarted now and then, and a colleague resumes the runs that fail. Each folder
/// must end with one results folder, one successful run and the right result.
final class RunnerWorkload implements Workload {
  private static final String BUCKET = "unattended";
  static final String ACCOUNT = "robot";

  /// The files of a folder, in the order in which they are stored. The last is the marker.
  private static final List<String> FILES = List.of("a", "b", "done");

  private static final String SUCCEEDED = "done: run of a runner";
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(10);

  private final Testbed testbed;
  private final Journal journal;
  private final Cli pc;
  private int storedFiles;
  private volatile @Nullable Process runner;

  RunnerWorkload(Testbed testbed) {
    this.testbed = testbed;
    this.journal = testbed.journal();
    var work = testbed.cluster().cli().work();
    this.pc = Cli.of(work.resolve(ACCOUNT), work);
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    testbed.createVersionedBucket(BUCKET);
    var gateway =
        Await.until(
                "the certificate of a gateway",
                () ->
                    testbed
                        .client()
                        .call(NetworkOperations.LIST_GATEWAYS, Operation.NONE)
                        .gateways(),
                all -> !all.isEmpty())
            .getFirst();
    Cli.Result login =
        testbed
            .cluster()
            .cli()
            .shell(
                """
                set -e
                echo long-password | $MILLRACE users add %1$s --commands yes --password-stdin
                $MILLRACE users grant %1$s %2$s/inbox/ read
                $MILLRACE users grant %1$s %2$s/results/ read,write,delete
                echo long-password | $MILLRACE --home %1$s login %3$s --fingerprint %4$s --user %1$s --password-stdin
                """
                    .formatted(ACCOUNT, BUCKET, gateway.url(), gateway.fingerprint()));
    assertThat(login.status()).as(login.err()).isZero();
    restartRunner();
    clients.repeat("sequencer", 15_000, this::storeNextFile);
    clients.repeat("resuming", 15_000, _ -> resumeFailedRuns());
    clients.repeat("service manager", 5000, _ -> restartExitedRunner());
    clients.repeat("runner restart", 120_000, _ -> restartRunner());
  }

  /// A runner exits if it can't reach its node when it starts. Its systemd unit then restarts it.
  private synchronized void restartExitedRunner() {
    Process previous = runner;
    if (previous != null && !previous.isAlive()) {
      journal.tolerate("the runner has exited", "status " + previous.exitValue());
      restartRunner();
    }
  }

  private synchronized void restartRunner() {
    stopProcesses();
    ProcessBuilder builder =
        pc.builder(
            pc.words(
                "workflow",
                "--watch",
                BUCKET + "/inbox/*/" + FILES.getLast(),
                BUCKET + "/results",
                "--name=join",
                "--settle=4s",
                "--existing=run",
                "--",
                "sh",
                "-c",
                "cat input/a input/b > joined"));
    builder.environment().put("XDG_STATE_HOME", pc.work().resolve("runner-state").toString());
    try {
      runner =
          builder
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(Server.logs().resolve("runner.log").toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    journal.note("the runner starts");
  }

  /// A put that fails is repeated by the next call. It is conditional, because a second version of
  /// a marker would ask for a second run.
  private void storeNextFile(SplittableRandom random) {
    String path =
        "run%d/%s".formatted(storedFiles / FILES.size(), FILES.get(storedFiles % FILES.size()));
    Answer answer =
        testbed
            .anyGateway(random)
            .send(
                "PUT",
                BUCKET + "/inbox/" + path,
                Map.of(),
                Map.of("If-None-Match", "*"),
                path.getBytes(UTF_8));
    if (answer.ok() || answer.code().equals("PreconditionFailed")) {
      storedFiles++;
    }
  }

  /// Returns the runs of each folder, by their name.
  private Map<String, List<Run>> resumeFailedRuns() {
    Map<String, List<Run>> runs =
        testbed.client().call(WorkflowOperations.LIST, RunFilter.RECORDED).runs().stream()
            .filter(run -> run.owner().equals(ACCOUNT))
            .collect(Collectors.groupingBy(Run::name));
    for (List<Run> ofFolder : runs.values()) {
      Run latest =
          ofFolder.stream().max(Comparator.comparingLong(Run::startedMillis)).orElseThrow();
      if (latest.state() == RunState.FAILED) {
        testbed.client().call(RunnerOperations.RESUME, new RunId(latest.id()));
        journal.tolerate("run of a runner failed", latest.id() + " " + latest.notes());
      } else if (latest.state() == RunState.SUCCEEDED && journal.countOf(SUCCEEDED) == 0) {
        journal.count(SUCCEEDED);
      }
    }
    return runs;
  }

  @Override
  public List<String> required() {
    return List.of(SUCCEEDED);
  }

  @Override
  public void settle() throws Exception {
    restartRunner();
    Await.until(
        "the runs of all folders",
        CATCH_UP_LIMIT,
        this::resumeFailedRuns,
        runs -> completeFolders().stream().allMatch(folder -> successes(runs, folder) > 0));
    stopProcesses();
  }

  private List<String> completeFolders() {
    return IntStream.range(0, storedFiles / FILES.size()).mapToObj(it -> "run" + it).toList();
  }

  private static long successes(Map<String, List<Run>> runs, String folder) {
    return runs.getOrDefault("join: " + folder, List.of()).stream()
        .filter(run -> run.state() == RunState.SUCCEEDED)
        .count();
  }

  @Override
  public void check(Inventory stored) {
    Map<String, List<Run>> runs = resumeFailedRuns();
    for (String folder : completeFolders()) {
      String prefix = BUCKET + "/results/" + folder + "-";
      List<String> results =
          stored.under(prefix).stream()
              .filter(path -> path.endsWith("/joined"))
              .map(path -> stored.current(prefix + path))
              .toList();
      String expected = Contents.md5((folder + "/a" + folder + "/b").getBytes(UTF_8));
      if (successes(runs, folder) != 1 || !results.equals(List.of(expected))) {
        journal.violation(
            "the folder %s has %d successful runs and the results %s, not one with %s"
                .formatted(folder, successes(runs, folder), results, expected));
      }
    }
    journal.count("checked: folders of the runner", completeFolders().size());
  }

  @Override
  public void stopProcesses() {
    Process running = runner;
    if (running != null) {
      running.descendants().forEach(ProcessHandle::destroyForcibly);
      running.destroyForcibly().onExit().join();
    }
  }
}
