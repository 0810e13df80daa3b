package dev.millrace.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No test here makes a connection.
final class ProxyChoiceTest {
  private static String chosen(String url, Map<String, String> variables) {
    return ProxyChoice.forRequests(
            URI.create(url), name -> Optional.ofNullable(variables.get(name)))
        .map(proxy -> proxy.getHostString() + ":" + proxy.getPort())
        .orElse("direct");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://a.example       | ''                     | gate:3128
          http://a.example        | ''                     | direct
          https://localhost       | ''                     | direct
          https://[::1]:9000      | ''                     | direct
          https://a.example       | *                      | direct
          https://a.example       | b.example, A.example   | direct
          https://S3.a.example    | a.example              | direct
          https://s3.a.example    | .a.example             | direct
          https://s3.a.example    | *.a.example            | direct
          https://data.example    | a.example              | gate:3128
          https://a.example.      | b.example,             | gate:3128
          https://192.0.2.7       | a.example,192.0.2.7    | direct
          https://192.0.2.7       | 192.0.2.0/24           | direct
          https://192.0.2.7       | 2.7,198.51.100.0/24    | gate:3128
          https://[2001:db8::1]   | 2001:db8::/32          | direct
          """)
  void noProxyNamesTheServersThatAreReachedDirectly(String url, String noProxy, String expected) {
    assertThat(chosen(url, Map.of("https_proxy", "gate:3128", "no_proxy", noProxy)))
        .isEqualTo(expected);
    assertThat(chosen(url, Map.of("HTTPS_PROXY", "http://gate:3128/", "NO_PROXY", noProxy)))
        .isEqualTo(expected);
  }

  @Test
  void lowerCaseWinsAndAnEmptyVariableMeansNoProxy() {
    assertThat(chosen("https://a.example", Map.of("https_proxy", "a", "HTTPS_PROXY", "b")))
        .isEqualTo("a:80");
    assertThat(chosen("https://a.example", Map.of("https_proxy", ""))).isEqualTo("direct");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://me:secret@gate:1", "socks5://secret:1", "a secret", "secret:99999"})
  void aProxyThatCannotBeUsedIsRefusedOnlyWhereItIsNeeded(String proxy) {
    assertThatThrownBy(() -> chosen("https://a.example", Map.of("https_proxy", proxy)))
        .hasMessageContainingAll("https_proxy", "no_proxy")
        .hasMessageNotContaining("secret");
    assertThat(chosen("https://a.example", Map.of("https_proxy", proxy, "no_proxy", "a.example")))
        .isEqualTo("direct");
  }
}
