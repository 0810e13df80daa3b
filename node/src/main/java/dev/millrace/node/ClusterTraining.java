package dev.millrace.node;

import dev.millrace.analysis.sample.Samples;
import dev.millrace.base.Waits;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.RunningNode;
import dev.millrace.model.BucketName;
import dev.millrace.model.cluster.Role;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// A build step that makes cluster nodes and their clients start faster. While this program runs,
/// the JVM records the classes and profiles that it uses in a startup cache. It therefore exercises
/// typical work in one process: a cluster of three *masters* (the nodes that replicate the
/// metadata), common commands, and S3 requests.
///
/// Usage: `ClusterTraining SAMPLE`, where `SAMPLE` is a file to use as input. The first node's data
/// directory (*home*) is `MILLRACE_HOME`, and all nodes listen on free loopback ports.
public final class ClusterTraining {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int MAX_PAUSES = 600;

  private ClusterTraining() {}

  /// Exits with the status of the first command that fails, or 0. The nodes don't close their
  /// homes, which are discarded afterwards.
  public static void main(String[] args) {
    int status = ExitStatus.FAILED;
    try {
      status = run(args[0]);
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }

  private static int run(String sample) {
    Path first = Path.of(Objects.requireNonNull(System.getenv("MILLRACE_HOME")));
    RunningNode founder = start(first, "--cluster");
    try (Millrace client =
        new RemoteMillrace(founder.address(), BearerToken.read(RunningNode.tokenFile(first)))) {
      ClusterAdmin cluster = client.admin().cluster();
      RunningNode second = addMaster(cluster, first, 2);
      var _ = addMaster(cluster, first, 3);
      int status = Training.run(sample);
      runJobs(Path.of(sample).toAbsolutePath());
      var key = new AccessKeyOperations.CreateKey(Optional.of(Training.USER), "");
      new S3Training(client.call(AccessKeyOperations.CREATE, key))
          .run(List.of(founder.s3().orElseThrow(), second.s3().orElseThrow()));
      return status == ExitStatus.DONE
          ? downloadSharedLink(client, first.resolveSibling("linked"))
          : status;
    }
  }

  /// Runs more kinds of job. [Training] leaves them out, because it also trains other startup
  /// caches, which should stay small. Failures are ignored: a machine may lack a sandbox, and the
  /// cache is still useful without these jobs.
  private static void runJobs(Path sample) {
    Source vitals = Samples.vitalSigns();
    Path recording = sample.resolveSibling(vitals.name());
    try (InputStream content = vitals.stream(0)) {
      Files.copy(content, recording);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Main.run("analyse", recording.toString(), "-o", "mr://training/analysis/");
    Main.run(
        "run",
        "--unsandboxed",
        "--exec=tr -cs A-Za-z '\\n'",
        "--reduce=uniq -c",
        "--by-key",
        "mr://training/sample",
        "-o",
        "mr://training/words");
    // This command uses a separate data directory. Unlike those of the cluster's nodes, it is
    // closed afterwards, which removes the sandbox's cgroups.
    Main.run(
        "run",
        "--home=" + sample.resolveSibling("sandboxed"),
        "--exec=wc -l",
        recording.toString());
  }

  /// Starts master number `number`, and waits until it has joined the Raft group. It picks a free
  /// Raft port at startup but binds it only then, so the next node could otherwise pick it too.
  ///
  /// @param first the first node's home, next to which the new home is created
  private static RunningNode addMaster(ClusterAdmin cluster, Path first, int number) {
    String token =
        cluster.createToken(
            Set.of(Role.MASTER, Role.STORAGE, Role.GATEWAY), /* uses= */ 1, Duration.ofMinutes(1));
    RunningNode node = start(first.resolveSibling("master-" + number), "--join=" + token);
    var _ = await(() -> cluster.status().filter(status -> status.masters().size() == number));
    return node;
  }

  /// Shares the file that [Training] has stored, and downloads it as a visitor.
  private static int downloadSharedLink(Millrace client, Path target) {
    var request =
        new LinkOperations.CreateLink(
            new BucketName("training"),
            "sample",
            /* version= */ Optional.empty(),
            /* lifeMillis= */ Optional.empty(),
            /* limit= */ Optional.empty(),
            /* password= */ Optional.empty());
    String url = client.call(LinkOperations.CREATE_LINK, request).url().orElseThrow();
    return Main.run(new String[] {"get", url, "-o", target.toString()});
  }

  /// Starts a node that runs until the process ends.
  private static RunningNode start(Path home, String clusterOption) {
    String[] command = {
      "up",
      clusterOption,
      "--home=" + home,
      "--label=machine=" + home.getFileName(),
      "--listen=127.0.0.1",
      "--port=0",
      "--set=s3.port=0",
      "--set=cluster.control-port=0",
      "--set=cluster.data-port=0",
      "--set=cluster.raft-port=0"
    };
    Thread.ofPlatform().daemon().start(() -> Main.run(command));
    return await(() -> RunningNode.find(home));
  }

  /// Polls until `response` has a value, and fails after about a minute.
  static <T> T await(Supplier<Optional<T>> response) {
    Optional<T> found = response.get();
    for (int pauses = 0; found.isEmpty() && pauses < MAX_PAUSES; pauses++) {
      Waits.pause("training", PAUSE);
      found = response.get();
    }
    return found.orElseThrow();
  }
}
