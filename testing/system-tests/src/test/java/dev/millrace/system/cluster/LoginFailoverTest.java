package dev.millrace.system.cluster;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An instrument's PC, logged in with a limited token, loses the gateway that it logged in at.
@Tag("full")
@Tag("cluster")
final class LoginFailoverTest {
  @TempDir Path work;

  @Test
  void aLoginMovesToAnotherGateway() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Cli pc = Cli.of(work.resolve("pc"), work);
    try (Server local = new Server("login-failover", cli, List.of("local", "3"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      var listed =
          Await.until(
              "the certificates of all gateways",
              () ->
                  cluster.client().call(NetworkOperations.LIST_GATEWAYS, Operation.NONE).gateways(),
              all -> all.size() == 3);
      var named = listed.getFirst();
      run(
          cli,
          0,
          """
          echo 'correct horse' | $MILLRACE users add anna --password-stdin
          $MILLRACE users token anna --label instrument --only anna/in/ --rights read,write |
            MILLRACE_HOME=pc $MILLRACE login %s --token-stdin --fingerprint %s
          """
              .formatted(named.url(), named.fingerprint()));
      Files.writeString(work.resolve("run.csv"), "n\n1\n");
      long pid =
          cluster.awaitHealth().nodes().stream()
              .filter(node -> named.url().endsWith(":" + node.member().addresses().apiPort()))
              .findFirst()
              .orElseThrow()
              .pid();

      Server.signal(pid, "STOP");
      try {
        Await.until(
            "a put through another gateway",
            () -> pc.run("put", "run.csv", "anna/in/run.csv").status(),
            it -> it == 0);
        assertThat(Cluster.ends(pc, 0, "cat", "anna/in/run.csv")).isEqualTo("n\n1\n");
      } finally {
        Server.signal(pid, "CONT");
      }
    }
  }
}
