package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.BackupScript;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// `read_backup.py` extracts erasure-coded files from the backup of a cluster.
@Tag("full")
@Tag("cluster")
@Tag("needs:cryptography")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class StripedBackupScriptTest {

  @Test
  void erasureCodedFilesAreExtracted(@TempDir Path work) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    cli.shell(
        "mkdir in && for n in 0 1 4097 262145 9000000; do head -c $n /dev/urandom > in/$n; done");
    String key;
    try (var local = new Server("script", cli, List.of("local", "3", "--restart", "never"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "cold", "--policy", "erasure(2,1)");
      cluster.ok("put", "in/", "cold/");
      assertThat(cluster.ok("stat", "cold/9000000")).contains("erasure(2,1)");
      String added = cli.call("backup", "init", "usb", "--json").out();
      key = new ObjectMapper().readTree(added).required("recoveryKey").asString();
      cluster.ok("backup", "run");
    }
    var script = new BackupScript(work, key);

    BackupScript.Result result = script.run("usb", "out");

    assertThat(result.status()).as(result.err()).isZero();
    assertThat(script.files("out/cold")).hasSize(5).isEqualTo(script.files("in"));
  }
}
