package dev.millrace.system.cluster;

import dev.millrace.client.Access;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.CreateKey;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.CreateToken;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.RunningNode;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Counts the read barriers of real requests in the access log: at a master, and at a gateway that
/// is not one. Each request has new credentials, which no cache holds.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("cluster")
@Tag("needs:curl")
final class ReadBarriersTest {
  private static final Pattern BARRIERS = Pattern.compile(" barriers=(\\d+)");

  /// A background command or a slow moment adds a barrier, so the best attempt counts.
  private static final int ATTEMPTS = 10;

  private static final String JOB =
      """
      {"program": {"instruction": "count", "arguments": []}, "inputs": [{"bucket": "anna", "key": "f"}], "labels": ["f"]}\
      """;

  private final SoftAssertions softly = new SoftAssertions();

  @TempDir Path work;

  @Test
  void theQueriesOfARequestShareABarrier() throws Exception {
    Cli cli = logging("home");
    try (Server local = new Server("barriers", cli, List.of("local", "1", "--set", "s3.port=0"));
        Cluster cluster = Cluster.ofLocal(local, Cli.of(cli.home(), work))) {
      String token = cluster.ok("token", "--roles", "gateway").strip();
      List<String> join = Server.upOnFreePorts("--set", "s3.port=0", "--join", token);
      try (Server gateway = new Server("barriers-gateway", logging("gateway"), join)) {
        gateway.awaitOutput("Millrace runs");
        cluster.awaitHealth();
        cluster.ok("users", "add", "anna");
        cluster.ok("put", Files.write(work.resolve("file"), new byte[20_000]).toString(), "anna/f");
        List<Path> homes = List.of(work.resolve("home/local/1"), work.resolve("gateway"));
        for (Path home : homes) {
          countAt(home);
        }
        List<Integer> atBalancer = new ArrayList<>();
        for (Path home : homes) {
          atBalancer.addAll(barriers(home, "method=PUT path=/api/v1/jobs/"));
        }
        System.out.println("barriers at the balancer " + atBalancer);
        softly.assertThat(atBalancer).anyMatch(count -> count >= 1 && count <= 2);
      }
    }
    softly.assertAll();
  }

  private Cli logging(String home) {
    return Cli.of(work.resolve(home), work).wrappedBy("env", "MILLRACE_ACCESS_LOG=1");
  }

  private void countAt(Path home) throws Exception {
    String api = Files.readString(home.resolve("node")).split("\\s+", -1)[1];
    try (Millrace admin =
        new RemoteMillrace(URI.create(api), BearerToken.read(RunningNode.tokenFile(home)))) {
      Callable<String> bearer = () -> "-H 'Authorization: Bearer " + newToken(admin) + "' ";
      String file = "/api/v1/objects/anna";
      String list = "/api/v1/list/anna";
      expect(1, home, "GET path=/anna/f", () -> s3(admin, "/anna/f"));
      expect(1, home, "HEAD path=/anna/f", () -> "-I " + s3(admin, "/anna/f"));
      expect(1, home, "GET path=/anna", () -> s3(admin, "/anna?list-type=2"));
      expect(1, home, "GET path=" + file, () -> bearer.call() + api + file + "?key=f");
      expect(1, home, "HEAD path=" + file, () -> bearer.call() + "-I " + api + file + "?key=f");
      expect(1, home, "GET path=" + list, () -> bearer.call() + api + list);
      for (String page : List.of("/files", "/files/anna", "/account", "/jobs", "/")) {
        String cookie = "-b " + Access.SESSION_COOKIE + "=";
        // The overview also asks the leader and the balancer, and each answer expires the barrier.
        int limit = page.equals("/") ? 3 : 1;
        expect(limit, home, "GET path=" + page, () -> cookie + newToken(admin) + " " + api + page);
      }
      String jobs = "/api/v1/jobs";
      // One barrier is for the token, and one follows the body.
      expect(
          2, home, "POST path=" + jobs, () -> bearer.call() + "--json '" + JOB + "' " + api + jobs);
    }
  }

  private static String newToken(Millrace admin) {
    var request = new CreateToken(Optional.of("anna"), "test", Optional.empty());
    return admin.call(AccountOperations.CREATE_TOKEN, request).token();
  }

  private static String s3(Millrace admin, String path) {
    IssuedAccessKey key =
        admin.call(AccessKeyOperations.CREATE, new CreateKey(Optional.of("anna"), "test"));
    return "--aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -u '%s:%s' '%s'"
        .formatted(key.accessKey(), key.secretKey(), key.endpoint() + path);
  }

  /// Sends a request with curl until it needs at most `limit` barriers.
  private void expect(int limit, Path home, String request, Callable<String> arguments)
      throws Exception {
    String start = "event=request method=" + request + " ";
    List<Integer> counts = new ArrayList<>();
    while (counts.size() < ATTEMPTS && (counts.isEmpty() || counts.getLast() > limit)) {
      int before = barriers(home, start).size();
      Cli.Result result =
          Cli.of(home, work).shell("curl -sS --fail-with-body --noproxy '*' " + arguments.call());
      softly.assertThat(result.status()).as(request + result.err() + result.out()).isZero();
      counts.add(
          Await.until(request, () -> barriers(home, start), all -> all.size() > before).getLast());
    }
    System.out.println("barriers at " + home.getFileName() + " " + request + " " + counts);
    softly
        .assertThat(counts.getLast())
        .as("%s at %s: %s", request, home, counts)
        .isBetween(1, limit);
  }

  /// The barriers of each logged request whose line contains `text`.
  private static List<Integer> barriers(Path home, String text) throws IOException {
    return Files.readAllLines(home.resolve("logs/millrace.log")).stream()
        .filter(line -> line.contains(text))
        .map(BARRIERS::matcher)
        .map((Matcher count) -> count.find() ? Integer.parseInt(count.group(1)) : 0)
        .toList();
  }
}
