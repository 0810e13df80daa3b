package dev.millrace.system.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.s3client.protocol.RequestSigner;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import java.io.StringReader;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One short story with real processes for each of a job, S3, the console and a backup. They need
/// no outside program, so they run on every machine. `CrashTest`, `ThreeNodesTest` and
/// `TutorialsTest` have such stories for a kill, a cluster and an analysis.
final class StoriesTest {
  private static final String TEXT = "pear\napple\nfig\n";

  @TempDir Path work;
  private Cli cli;
  private final HttpClient http =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

  @BeforeEach
  void makeHome() throws Exception {
    cli = Cli.of(Files.createDirectory(work.resolve("home")), work);
    Files.writeString(cli.home().resolve("millrace.toml"), "[s3]\nport = 0\n");
    Files.writeString(work.resolve("fruit.txt"), TEXT);
  }

  @AfterEach
  void closeClient() {
    http.close();
  }

  @Test
  void aJobSortsAStoredFile() throws Exception {
    try (var _ = UpNode.start(cli)) {
      call("mb lab");
      call("put fruit.txt lab/");
      ok("$MILLRACE run sort mr://lab/fruit.txt -o mr://lab/sorted.txt");

      assertThat(call("cat lab/sorted.txt")).isEqualTo("apple\nfig\npear\n");
    }
  }

  @Test
  void whatS3StoresIsTheFileOfTheCommandLine() throws Exception {
    try (UpNode node = UpNode.start(cli)) {
      var _ = node.firstRunLink();
      call("users add anna --role administrator");
      Properties key = new Properties();
      key.load(new StringReader(call("users key anna")));

      assertThat(s3(key, "PUT", "/lab", "").statusCode()).isEqualTo(200);
      assertThat(s3(key, "PUT", "/lab/fruit.txt", TEXT).statusCode()).isEqualTo(200);

      assertThat(s3(key, "GET", "/lab/fruit.txt", "").body()).isEqualTo(TEXT);
      assertThat(s3(key, "GET", "/lab", "").body()).contains("<Key>fruit.txt</Key>");
      assertThat(call("cat lab/fruit.txt")).isEqualTo(TEXT);
      key.setProperty("AWS_SECRET_ACCESS_KEY", "another");
      assertThat(s3(key, "GET", "/lab/fruit.txt", "").statusCode()).isEqualTo(403);
    }
  }

  @Test
  void theFirstAdministratorSeesTheFilesInTheConsole() throws Exception {
    try (UpNode node = UpNode.start(cli)) {
      URI link = node.firstRunLink();
      call("mb lab");
      call("put fruit.txt lab/");
      HttpRequest.Builder folder = HttpRequest.newBuilder(link.resolve("/files/lab"));
      assertThat(send(folder).headers().firstValue("Location").orElseThrow())
          .startsWith("/sign-in");
      assertThat(send(HttpRequest.newBuilder(link)).body()).contains("Create account");

      String password = URLEncoder.encode("correct horse battery", UTF_8);
      String form =
          link.getQuery() + "&name=admin&new-password=" + password + "&repeated=" + password;
      HttpRequest.Builder signUp =
          HttpRequest.newBuilder(link.resolve("/first-run"))
              .headers("HX-Request", "true", "Origin", "http://" + link.getAuthority())
              .POST(BodyPublishers.ofString(form));
      assertThat(send(signUp).statusCode()).isEqualTo(204);

      assertThat(send(folder).body()).contains("<html", "fruit.txt");
    }
  }

  @Test
  void aBackupRestoresIntoANewHome() throws Exception {
    ok("seq 100000 > numbers");
    call("mb lab");
    call("put numbers lab/");
    String shown = call("backup init usb");
    call("backup run");
    String key = shown.replaceFirst("(?s).*recovery key: (\\S+).*", "$1");

    ok("rm -r home; echo " + key + " | $MILLRACE backup restore usb --recovery-key-stdin");

    assertThat(call("cat lab/numbers")).isEqualTo(Files.readString(work.resolve("numbers")));
  }

  private String call(String line) throws Exception {
    Cli.Result result = cli.call(line.split(" ", -1));
    assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
    return result.out();
  }

  private String ok(String script) throws Exception {
    Cli.Result result = cli.shell("set -e; " + script);
    assertThat(result.status()).as("%s: %s", script, result.err()).isZero();
    return result.out();
  }

  private HttpResponse<String> s3(Properties key, String method, String path, String body)
      throws Exception {
    URI uri = URI.create(key.getProperty("AWS_ENDPOINT_URL")).resolve(path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.ofString(body));
    new RequestSigner(
            key.getProperty("AWS_ACCESS_KEY_ID"),
            key.getProperty("AWS_SECRET_ACCESS_KEY"),
            Optional.empty(),
            "us-east-1")
        .sign(
            method,
            uri.getAuthority(),
            path,
            "",
            Bytes.copyOf(body.getBytes(UTF_8)),
            Clock.system().currentMillis())
        .forEach(request::header);
    return send(request);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), BodyHandlers.ofString());
  }
}
