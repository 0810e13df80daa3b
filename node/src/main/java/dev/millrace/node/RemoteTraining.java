package dev.millrace.node;

import dev.millrace.client.api.BearerToken;
import dev.millrace.client.login.KnownServers;
import dev.millrace.client.login.Login;
import dev.millrace.home.GatewayList;
import dev.millrace.home.HomeFiles;
import dev.millrace.home.RunningNode;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.http.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Trains the JVM's startup cache for remote clients by running typical commands over HTTPS, as
/// part of building the launcher.
///
/// Usage: `RemoteTraining SAMPLE`, while a node is running on `MILLRACE_HOME`.
public final class RemoteTraining {
  private RemoteTraining() {}

  /// Exits with the status of the first command that fails, or 0.
  public static void main(String[] args) throws IOException {
    Path nodeHome = Path.of(Objects.requireNonNull(System.getenv("MILLRACE_HOME")));
    URI address = RunningNode.find(nodeHome).orElseThrow().address();
    Path certificate = nodeHome.resolve("tls/certificate.pem");

    // The first client's data directory looks as it would after `millrace login`.
    Path loggedInHome = nodeHome.resolveSibling("logged-in");
    HomeFiles.makePrivateFolder(loggedInHome);
    URI server = Login.server("https://" + address.getAuthority());
    new KnownServers(loggedInHome)
        .put(server, Optional.of(Fingerprint.of(Pem.certificates(certificate).getFirst())));
    new Login(server, "", BearerToken.read(RunningNode.tokenFile(nodeHome))).save(loggedInHome);

    // The second client finds the node through a `gateways` file, as a cluster's clients do.
    Path gatewayListHome = nodeHome.resolveSibling("with-gateways");
    HomeFiles.makePrivateFolder(gatewayListHome);
    GatewayList.write(gatewayListHome, List.of(address));
    Files.copy(certificate, gatewayListHome.resolve(GatewayList.AUTHORITY));
    Files.copy(RunningNode.tokenFile(nodeHome), RunningNode.tokenFile(gatewayListHome));

    int status = Training.run(args[0], "--home=" + loggedInHome);
    System.exit(
        status == 0 ? Main.run("stat", "training/sample", "--home=" + gatewayListHome) : status);
  }
}
