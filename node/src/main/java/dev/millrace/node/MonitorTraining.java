package dev.millrace.node;

import dev.millrace.cli.command.ExitStatus;
import dev.millrace.client.ClusterAdmin;
import dev.millrace.client.Millrace;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.RunningNode;
import dev.millrace.model.cluster.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;

/// A training run for the JVM's startup cache, which records the code that `millrace monitor` and
/// `millrace local` use. It runs a monitor (a supervisor process) until the leader has received its
/// report. A cluster node must be running on `MILLRACE_HOME`.
public final class MonitorTraining {
  private MonitorTraining() {}

  /// Exits with status 0 if the monitor has reported. The node keeps running.
  public static void main(String[] args) {
    int status = ExitStatus.FAILED;
    try {
      run(Path.of(Objects.requireNonNull(System.getenv("MILLRACE_HOME"))));
      status = ExitStatus.DONE;
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }

  private static void run(Path home) {
    RunningNode node = ClusterTraining.await(() -> RunningNode.find(home));
    try (Millrace client = RemoteMillrace.of(node.gateway(home, false))) {
      ClusterAdmin cluster = client.admin().cluster();
      // The results are discarded: these calls only have to run, so that their code is recorded.
      var _ = ClusterTraining.await(cluster::status);
      var _ = cluster.createToken(Set.of(Role.STORAGE), 1, Duration.ofMinutes(1));
      Thread.ofPlatform().daemon().start(() -> Main.run("monitor", "--restart=never"));
      // The monitor runs in this process, so wait until the leader lists one with this process ID.
      long pid = ProcessHandle.current().pid();
      var _ =
          ClusterTraining.await(
              () -> cluster.monitors().stream().filter(it -> it.table().pid() == pid).findAny());
    }
  }
}
