package dev.millrace.system.signin;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeOpenIdProvider;
import dev.millrace.testkit.FreePorts;
import dev.millrace.testkit.OpenIdProfile;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("needs:curl")
final class UncheckedLeaversTest {
  @TempDir Path folder;

  @Test
  void aStoreIsNotHealthyWhileTheProviderRefusesItsCheck() throws Exception {
    Cli cli = Cli.of(folder.resolve("home"), folder);
    int port = FreePorts.next();
    String health =
        "curl -s -H \"Authorization: Bearer $(cat home/token)\" http://127.0.0.1:"
            + port
            + "/api/v1/health";
    try (var provider = new FakeOpenIdProvider(Clock.system(), OpenIdProfile.AUTHENTIK);
        var _ = UpNode.start(cli, port)) {
      run(
          cli,
          0,
          "$MILLRACE sign-in set oidc.client-secret="
              + FakeOpenIdProvider.SECRET
              + " oidc.users=everyone oidc.issuer="
              + provider.issuer());
      Await.until(
          "the store is not healthy",
          Duration.ofSeconds(90),
          () -> run(cli, 0, health),
          text -> text.contains("\"healthy\":false"));
      Cli.Result result = cli.run("health");
      assertThat(result.status()).isNotZero();
      assertThat(result.out()).contains("departures", port + "/sign-in/callback is a redirect URI");
    }
  }
}
