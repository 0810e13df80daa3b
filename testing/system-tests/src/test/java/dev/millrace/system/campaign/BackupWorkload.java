package dev.millrace.system.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.client.operation.BackupOperations;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One backup after the other. The last good one that began under load is restored.
final class BackupWorkload implements Workload {
  private static final String SUCCEEDED = "done: backup";

  private record Run(String task, long startNanos) {}

  /// A snapshot whose moment lies between two times.
  private record Snapshot(String id, long startNanos, long endNanos) {}

  private final Testbed testbed;
  private final Journal journal;
  private final KeyWorkload keys;
  private final Cli master;
  private final Path work;
  private final String target;
  private @Nullable Run running;
  private @Nullable Snapshot last;

  /// @param master the command line on the machine of a master
  BackupWorkload(Testbed testbed, KeyWorkload keys, Cli master) {
    this.testbed = testbed;
    this.journal = testbed.journal();
    this.keys = keys;
    this.master = master;
    this.work = master.work();
    this.target = work.resolve("backup").toString();
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    Cli.Result init = master.run("backup", "init", target, "--json");
    assertThat(init.status()).as("%s", init).isZero();
    Files.writeString(work.resolve("recovery-key"), init.out());
    clients.repeat(
        "backup",
        20_000,
        _ -> {
          if (isIdle()) {
            long startNanos = journal.nanos();
            var request =
                new BackupOperations.StartBackupTask(BackupOperations.BackupAction.RUN, target);
            running =
                new Run(testbed.client().call(BackupOperations.START, request).id(), startNanos);
          }
        });
  }

  private boolean isIdle() {
    Run run = running;
    if (run == null) {
      return true;
    }
    var report =
        testbed
            .client()
            .call(BackupOperations.TASK, new BackupOperations.OfBackupTask(run.task()))
            .report();
    if (report.isEmpty()) {
      return false;
    }
    running = null;
    if (report.get().failures().isEmpty()) {
      last = new Snapshot(report.get().snapshot().orElseThrow(), run.startNanos(), journal.nanos());
      journal.count(SUCCEEDED);
    } else {
      journal.tolerate("backup failed", report.get().failures().toString());
    }
    return true;
  }

  @Override
  public List<String> required() {
    return List.of(SUCCEEDED);
  }

  @Override
  public void settle() throws Exception {
    Await.until("the end of the last backup", this::isIdle, Boolean::booleanValue);
  }

  @Override
  public void check(Inventory stored) throws Exception {
    Snapshot snapshot = Objects.requireNonNull(last, "no backup has succeeded");
    journal.note("restoring " + snapshot);
    Path home = work.resolve("restored");
    Cli.Result result =
        Cli.of(home, work)
            .shell(
                "$MILLRACE backup restore backup --recovery-key-stdin < recovery-key --snapshot "
                    + snapshot.id());
    assertThat(result.status()).as("%s", result).isZero();
    try (Millrace store = EmbeddedNode.open(home)) {
      Inventory restored = Inventory.read(store);
      restored.unreadable().forEach(it -> journal.violation("in the backup: " + it));
      keys.checkState("the backup", restored, snapshot.startNanos(), snapshot.endNanos());
      journal.count("checked: versions restored from the backup", restored.versions());
    }
  }
}
