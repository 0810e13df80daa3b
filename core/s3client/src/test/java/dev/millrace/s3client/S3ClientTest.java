package dev.millrace.s3client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpConfig;
import dev.millrace.http.HttpLimits;
import dev.millrace.http.HttpServer;
import dev.millrace.http.Response;
import dev.millrace.http.TrustedProxies;
import dev.millrace.http.tls.SelfSignedCertificateStore;
import dev.millrace.http.tls.ServerCertificates;
import dev.millrace.testkit.TunnelProxy;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The server has a name that no DNS knows, so only the proxy on loopback can reach it.
@Tag("slow")
final class S3ClientTest {
  private static final String HOST = "store.invalid";
  private static final String LATE_ERROR =
      "<?xml version=\"1.0\"?>\n  <Error><Code>InternalError</Code></Error>";
  private static final String BUCKETS =
      "<ListAllMyBucketsResult><Buckets><Bucket><Name>lab</Name></Bucket></Buckets>"
          + "</ListAllMyBucketsResult>";

  private final Map<String, String> variables =
      new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b"));
  private final Queue<Integer> refusals = new ConcurrentLinkedQueue<>();
  private final List<Duration> pauses = new ArrayList<>();
  private HttpServer server;
  private TunnelProxy proxy;

  @BeforeEach
  void open(@TempDir Path tls) throws IOException {
    var own =
        new SelfSignedCertificateStore(
            tls, () -> List.of(HOST, "old_store.invalid"), Clock.system());
    var _ = own.key();
    var certificates = new ServerCertificates(Optional.empty(), own, own::key);
    server =
        HttpServer.start(
            new HttpConfig(
                "127.0.0.1",
                0,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.of(certificates::context),
                TrustedProxies.NONE,
                HttpLimits.standard()),
            this::answer,
            (status, _, _) -> new Response(status, Map.of(), new byte[0]),
            (_, _, _, _) -> {});
    proxy = new TunnelProxy(server.port());
    variables.put("https_proxy", proxy.url());
    variables.put("AWS_CA_BUNDLE", tls.resolve("certificate.pem").toString());
  }

  @AfterEach
  void close() throws IOException {
    proxy.close();
    server.close();
  }

  private void answer(Exchange exchange) {
    Integer refusal = refusals.poll();
    exchange.respond(
        refusal == null
            ? new Response(200, Map.of(), BUCKETS.getBytes(UTF_8))
            : new Response(
                refusal,
                Map.of("Location", "/elsewhere"),
                (refusal == 200 ? LATE_ERROR : "").getBytes(UTF_8)));
  }

  private S3Client source(String host) {
    S3Address address = S3Address.parse("https://" + host);
    var access = ServerAccess.of(address, name -> Optional.ofNullable(variables.get(name)));
    return new S3Client(address.server(), access, Clock.system(), pauses::add);
  }

  @Test
  void itIsReachedThroughTheProxy() {
    assertThat(source(HOST).buckets()).containsExactly("lab");
    assertThat(proxy.targets()).containsExactly(HOST + ":443");
  }

  @Test
  void itsCertificateAndItsNameAreVerifiedBehindTheProxy() {
    assertThatThrownBy(source("other.invalid")::buckets).hasMessageContaining("AWS_CA_BUNDLE");
    variables.remove("AWS_CA_BUNDLE");
    assertThatThrownBy(source(HOST)::buckets).hasMessageContaining("AWS_CA_BUNDLE");
  }

  @Test
  void aBusySourceIsAskedAgainForMinutes() {
    refusals.addAll(List.of(503, 429, 502));
    assertThat(source(HOST).buckets()).containsExactly("lab");
    assertThat(pauses).hasSize(3);

    refusals.addAll(Collections.nCopies(S3Client.ATTEMPTS, 503));
    assertThatThrownBy(source(HOST)::buckets).hasMessageContaining("returned 503");
    assertThat(refusals).isEmpty();
    assertThat(pauses.stream().reduce(Duration.ZERO, Duration::plus).toSeconds())
        .isBetween(90L, 280L);
  }

  @Test
  void aRefusalIsNotRepeatedAndARedirectIsNotFollowed() {
    for (int status : new int[] {302, 403, 501}) {
      refusals.add(status);
      assertThatThrownBy(source(HOST)::buckets).hasMessageContaining("returned " + status);
    }
    assertThat(pauses).isEmpty();
  }

  @Test
  void aProxyThatIsDownIsNamed() throws IOException {
    proxy.close();
    assertThatThrownBy(source(HOST)::buckets)
        .hasMessageContainingAll("through the proxy 127.0.0.1:", "no_proxy");
    assertThat(pauses).hasSize(S3Client.FEW_ATTEMPTS - 1);
  }

  @Test
  void aServerThatHasAnsweredIsWaitedForAsABusyOneIs() {
    S3Client client = source(HOST);
    var breaks = new AtomicInteger(20);
    String body =
        client.send(
            Request.get("", Map.of()),
            reply -> {
              try (var in = reply.body()) {
                if (breaks.getAndDecrement() > 0) {
                  throw new SocketException("Connection reset");
                }
                return new String(in.readAllBytes(), UTF_8);
              }
            });
    assertThat(body).isEqualTo(BUCKETS);
    assertThat(pauses).hasSize(20);
  }

  @Test
  void anErrorInsideASuccessIsRepeatedAndThenNamed() {
    refusals.addAll(List.of(200, 500));
    assertThat(source(HOST).buckets()).containsExactly("lab");

    refusals.addAll(Collections.nCopies(S3Client.ATTEMPTS, 200));
    assertThatThrownBy(source(HOST)::buckets).hasMessageContaining("200 InternalError");
  }

  @Test
  void aHostMayHaveAnUnderscoreAndItsCertificateIsStillVerified() {
    assertThat(source("old_store.invalid:9000").buckets()).containsExactly("lab");
    assertThatThrownBy(source("new_store.invalid")::buckets).hasMessageContaining("hostname");
    variables.remove("AWS_CA_BUNDLE");
    assertThatThrownBy(source("old_store.invalid")::buckets).hasMessageContaining("AWS_CA_BUNDLE");
  }
}
