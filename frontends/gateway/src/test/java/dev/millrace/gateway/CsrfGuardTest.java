package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.client.api.BearerToken;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpLimits;
import dev.millrace.http.HttpServer;
import dev.millrace.http.PlainHttp;
import dev.millrace.http.Response;
import dev.millrace.http.TrustedProxies;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CsrfGuardTest {
  private static final Site PROXIED =
      new Site(
          List.of("Files.Example"),
          Optional.of(URI.create("https://public.example")),
          TrustedProxies.parse(List.of("127.0.0.1", "10.1.0.0/16")),
          PlainHttp.LOCAL);

  /// @param headers separated by `&`
  private static String send(Site site, String method, String host, String headers)
      throws IOException {
    var config =
        new ApiConfig(
            "127.0.0.1",
            0,
            Optional.empty(),
            BearerToken::random,
            List.of(),
            HttpLimits.standard(),
            site,
            Optional.empty());
    var guard = new CsrfGuard(config, CsrfGuardTest::describe);
    try (HttpServer server =
            HttpServer.start(config.http(), guard, Json::error, (_, _, _, _) -> {});
        RawClient client = new RawClient(server.port())) {
      String head = method + " / HTTP/1.1&Connection: close&Host: " + host + "&" + headers;
      return client.send(head.replace("&", "\r\n") + "\r\n\r\n").readAll();
    }
  }

  private static void describe(Exchange exchange) {
    exchange.setCookie("id", "new", Optional.empty());
    String seen =
        String.join(
            " ",
            exchange.clientAddress(),
            exchange.secure() ? "secure" : "plain",
            exchange.confidential() ? "confidential" : "open",
            exchange.cookie("id").orElse("-"));
    exchange.respond(Response.of(200, "text/plain", seen.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200|POST|Accept: */*
          200|PUT|Authorization: Bearer x
          200|POST|Cookie: id=1&Sec-Fetch-Site: same-origin&Origin: null
          200|POST|Cookie: id=1&Sec-Fetch-Site: none
          200|POST|Cookie: id=1&Origin: http://localhost:9001
          200|POST|Cookie: id=1&Origin: https://public.example
          200|GET|Cookie: id=1&Sec-Fetch-Site: cross-site
          200|POST|Authorization: Bearer x&Sec-Fetch-Site: cross-site
          403|POST|Sec-Fetch-Site: cross-site
          403|POST|Sec-Fetch-Site: same-site&Origin: http://localhost:9001
          403|POST|Origin: http://localhost:9002
          403|POST|Origin: null
          403|DELETE|Cookie: id=1
          403|PATCH|Cookie: id=1&Authorization: Bearer x
          403|DELETE|Cookie: id=1&Authorization: Bearer x&Sec-Fetch-Site: same-site
          403|POST|X-Forwarded-Proto: https&Origin: http://localhost:9001
          """)
  void onlyOwnPagesAndProgramsChangeAnything(int status, String method, String headers)
      throws IOException {
    assertThat(send(PROXIED, method, "localhost:9001", headers)).startsWith("HTTP/1.1 " + status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Cookie: a=b; id=1|127.0.0.1 plain confidential 1
          Cookie: id=1; id=2|127.0.0.1 plain confidential -
          Cookie: id=1&X-Forwarded-For: 192.0.2.1|192.0.2.1 plain open -
          X-Forwarded-For: 192.0.2.9, 192.0.2.1, 10.1.2.3|192.0.2.1 plain open -
          X-Forwarded-For: "192.0.2.9, 192.0.2.1:4711|192.0.2.1 plain open -
          X-Forwarded-For: 192.0.2.9&X-Forwarded-For: 10.2.0.1|10.2.0.1 plain open -
          X-Forwarded-For: 192.0.2.9, unknown|127.0.0.1 plain open -
          X-Forwarded-Proto: https, http|127.0.0.1 plain open -
          Cookie: id=1; __Host-id=2&X-Forwarded-Proto: https|127.0.0.1 secure confidential 2
          """)
  void aNamedProxyTellsWhoCalls(String headers, String seen) throws IOException {
    assertThat(send(PROXIED, "GET", "localhost", headers)).endsWith("\r\n" + seen);
  }

  @Test
  void otherProxiesAreNotBelieved() throws IOException {
    String headers = "X-Forwarded-For: 192.0.2.1&X-Forwarded-Proto: https&Cookie: id=1";
    assertThat(send(Site.STANDARD, "GET", "localhost", headers)).endsWith("127.0.0.1 plain open -");
  }

  @Test
  void cookiesAreSecureUnderHttps() throws IOException {
    assertThat(send(PROXIED, "GET", "localhost", "Accept: */*"))
        .contains("Set-Cookie: id=new; Path=/; HttpOnly; SameSite=Lax\r\n");
    assertThat(send(PROXIED, "GET", "localhost", "X-Forwarded-Proto: https"))
        .contains("Set-Cookie: __Host-id=new; Path=/; HttpOnly; SameSite=Lax; Secure\r\n");
  }

  @ParameterizedTest
  @CsvSource({"files.example:1,200", "public.example,200", "other.example,421", "192.0.2.1,421"})
  void configuredNamesAreServed(String host, int status) throws IOException {
    assertThat(send(PROXIED, "GET", host, "Accept: */*")).startsWith("HTTP/1.1 " + status);
  }

  @Test
  void aWideBindKnowsThisMachine() {
    HostNames names = new HostNames("0.0.0.0", List.of(), Site.STANDARD);
    assertThat(names.contains(Site.STANDARD.publicUrl("0.0.0.0", 1).getHost())).isTrue();
    assertThat(names.contains("other.example")).isFalse();
  }

  @Test
  void plainHttpCanBeOff() throws IOException {
    Site site = new Site(List.of(), Optional.empty(), PROXIED.proxies(), PlainHttp.OFF);
    assertThat(send(site, "GET", "localhost:1", "Accept: */*"))
        .startsWith("HTTP/1.1 403")
        .contains("https://localhost:1");
    assertThat(send(site, "GET", "localhost", "X-Forwarded-Proto: https")).contains(" 200 ");
    assertThat(site.publicUrl("127.0.0.1", 1)).hasToString("https://127.0.0.1:1");
  }

  @Test
  void peopleGetHttpsExceptOnLoopback() {
    assertThat(Site.STANDARD.publicUrl("127.0.0.1", 1)).hasToString("http://127.0.0.1:1");
    assertThat(Site.STANDARD.publicUrl("10.0.0.1", 1)).hasToString("https://10.0.0.1:1");
    assertThat(PROXIED.publicUrl("10.0.0.1", 1)).hasToString("https://public.example");
  }

  @ParameterizedTest
  @ValueSource(strings = {"proxy.example", "10.0.0.0/33", "10.0.0.0/", "1", ""})
  void aProxyIsAnAddress(String entry) {
    assertThatThrownBy(() -> TrustedProxies.parse(List.of(entry)))
        .hasMessageContaining("not an address or a network");
  }
}
