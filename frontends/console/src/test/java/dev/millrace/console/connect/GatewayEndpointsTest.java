package dev.millrace.console.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.console.connect.GatewayEndpoints.S3Address;
import dev.millrace.http.tls.KeyFiles;
import dev.millrace.http.tls.SelfSignedCertificateStore;
import dev.millrace.http.tls.ServerCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GatewayEndpointsTest {
  @TempDir static Path tls;

  private static GatewayEndpoints endpoints(S3Address s3) {
    var own =
        new SelfSignedCertificateStore(
            tls, () -> List.of("ward", "*.lab.example", "127.0.0.1", "::1"), Clock.system());
    var given = new KeyFiles(tls.resolve("certificate.pem"), tls.resolve("key.pem"));
    var key = own.key();
    return new GatewayEndpoints(
        new ServerCertificates(Optional.of(given), own, () -> key)::chainUnlessPubliclyTrusted, s3);
  }

  @ParameterizedTest
  @CsvSource({
    "SAME_HOST, https://ward:9001, false, https://ward:9000, true",
    "SAME_HOST, https://[::1]:9001, false, https://[::1]:9000, true",
    "SAME_HOST, http://localhost:9001, false, http://localhost:9000, false",
    "SAME_HOST, https://proxy.example/files, true, https://s3.example:9000, true",
    "CONFIGURED, https://ward:9001, false, https://s3.example:9000, true",
    "PROXIED, https://ward:9001, false, https://s3.example:9000, false"
  })
  void s3GetsAReachableAddressAndOnlyTheCertificateThatItPresents(
      S3Address s3, String console, boolean proxied, String url, boolean pinned) {
    ClientTarget target = endpoints(s3).s3(console, proxied, "https://s3.example:9000");
    assertThat(target.url()).isEqualTo(url);
    assertThat(target.fingerprint().isPresent()).isEqualTo(pinned);
  }

  @Test
  void aFolderNameNeverBecomesABatchCommand() {
    var target = new ClientTarget("https://ward", List.of());
    var steps = new SetupSteps(ClientSystem.WINDOWS, target, Optional.of("lab/R&D/"));
    assertThat(steps.commandLine("token").getLast().snippet()).isEqualTo("millrace ls");
  }

  @Test
  void theNodesCertificateIsNotPinnedBehindAProxy() {
    assertThat(endpoints(S3Address.SAME_HOST).api("https://ward/files", true).fingerprint())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "WARD, true",
    "a.lab.example, true",
    "a.b.lab.example, false",
    "lab.example, false",
    "127.0.0.1, true",
    "[::1], true",
    "127.0.0.2, false"
  })
  void aHostThatTheCertificateLacksIsNoticed(String host, boolean covered) {
    assertThat(endpoints(S3Address.SAME_HOST).api("https://" + host, false).certificateCoversHost())
        .isEqualTo(covered);
  }
}
