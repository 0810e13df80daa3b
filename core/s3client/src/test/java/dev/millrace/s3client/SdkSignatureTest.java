package dev.millrace.s3client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.base.Bytes;
import dev.millrace.testkit.Seeds;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpFullRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/// The signer of the AWS SDK signs each request as it arrives at a server on loopback, and must
/// reach the same signature. The SDK sends nothing.
@Tag("slow")
final class SdkSignatureTest {
  private static final Instant NOW = Instant.parse("2026-03-02T23:59:59Z");
  private static final String KEY = "a-key";
  private static final String SECRET = "a/secret+";
  private static final int[] LETTERS = "aZ0//.. +%&=?#~*'():;,@$\\\té日😀".codePoints().toArray();

  /// The headers of the transport, which a proxy may change, and those that the SDK makes itself.
  private static final Set<String> LEFT_OUT =
      Set.of(
          "accept",
          "accept-encoding",
          "content-length",
          "authorization",
          "x-amz-date",
          "x-amz-content-sha256",
          "x-amz-security-token");

  private final Queue<SdkHttpFullRequest> arrived = new ConcurrentLinkedQueue<>();

  @ParameterizedTest
  @CsvSource({"us-east-1,''", "eu-west-1,a/session+token="})
  void everyKindOfRequestHasTheSignatureOfTheSdk(String region, String token) throws IOException {
    var random = new SplittableRandom(Seeds.seed("SdkSignatureTest"));
    var variables =
        new HashMap<>(
            Map.of(
                "AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET, "AWS_REGION", region));
    if (!token.isEmpty()) {
      variables.put("AWS_SESSION_TOKEN", token);
    }
    var server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::receive);
    server.start();
    try {
      var address = S3Address.parse("http://127.0.0.1:" + server.getAddress().getPort());
      var access = ServerAccess.of(address, name -> Optional.ofNullable(variables.get(name)));
      var client =
          new S3Client(address.server(), access, new SettableClock(NOW.toEpochMilli()), _ -> {});
      for (int round = 0; round < Seeds.rounds(4); round++) {
        int[] text = random.ints(12, 0, LETTERS.length).map(i -> LETTERS[i]).toArray();
        for (Request request : kinds(client, new String(text, 0, text.length))) {
          var _ = client.response(request);
          SdkHttpFullRequest sent = arrived.remove();
          assertThat(sent.headers())
              .as("%s", request)
              .containsAllEntriesOf(signedBySdk(sent, region, token));
        }
      }
    } finally {
      server.stop(0);
    }
  }

  /// What backups and imports send, and a header whose spaces a signer must reduce.
  private static List<Request> kinds(S3Client client, String text) {
    String path = "lab/" + text;
    Bytes body = Bytes.copyOf(text.getBytes(UTF_8));
    var version = new ListedVersion(text, text, false, true, 0, "", 0);
    return List.of(
        Request.get("", Map.of()),
        Request.get("lab", Map.of("object-lock", "")),
        Request.get("lab", Map.of("list-type", "2", "prefix", "", "continuation-token", text)),
        Request.get(
            "lab",
            Map.of("versions", "", "prefix", text, "key-marker", text, "version-id-marker", text)),
        Request.get(path, Map.of()),
        Request.of("GET", "lab", version, Map.of("retention", "")),
        Request.of("HEAD", "lab", version, Map.of("partNumber", "2")),
        Request.of("DELETE", "lab", version, Map.of()),
        Request.of("DELETE", path, Map.of()),
        Request.of("DELETE", "lab", Map.of()),
        Request.put(path, Map.of(), body),
        Request.put(path, Map.of(), Bytes.EMPTY),
        Request.put(path, Map.of("retention", ""), body),
        client.newBucket("lab"),
        Request.get(path, Map.of()).range("0-99"),
        Request.of("GET", "lab", version, Map.of()).range("7-"),
        new Request("GET", path, Map.of(), Map.of("x-amz-meta-a", " b   c "), Optional.empty()));
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String host = exchange.getRequestHeaders().getFirst("Host");
      arrived.add(
          SdkHttpFullRequest.builder()
              .method(SdkHttpMethod.fromValue(exchange.getRequestMethod()))
              .uri(URI.create("http://" + host + exchange.getRequestURI()))
              .headers(exchange.getRequestHeaders())
              .contentStreamProvider(
                  ContentStreamProvider.fromByteArray(exchange.getRequestBody().readAllBytes()))
              .build());
      exchange.sendResponseHeaders(204, -1);
    }
  }

  private static Map<String, List<String>> signedBySdk(
      SdkHttpFullRequest sent, String region, String token) {
    var unsigned = sent.toBuilder();
    sent.headers().keySet().stream()
        .filter(name -> LEFT_OUT.contains(name.toLowerCase(Locale.ROOT)))
        .toList()
        .forEach(unsigned::removeHeader);
    AwsCredentialsIdentity identity =
        token.isEmpty()
            ? AwsCredentialsIdentity.create(KEY, SECRET)
            : AwsSessionCredentialsIdentity.create(KEY, SECRET, token);
    return AwsV4HttpSigner.create()
        .sign(it ->
            it.identity(identity)
                .request(unsigned.build())
                .payload(sent.contentStreamProvider().orElseThrow())
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC)))
        .request()
        .headers();
  }
}
