package dev.millrace.client.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.BearerToken;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.http.client.HttpReply;
import dev.millrace.http.client.TlsChoice;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.http.tls.Pem;
import dev.millrace.http.tls.ServerCertificates;
import dev.millrace.http.tls.ServerTrust;
import dev.millrace.model.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Verifies a gateway's HTTPS certificate for a caller that holds the API token. The certificate
/// must be issued by the cluster's certificate authority. Thread-safe.
///
/// If that authority isn't known yet, the client connects without verifying the certificate, and
/// takes the authority from the end of the presented chain. The gateway must then prove that this
/// authority is genuine. It sends an HMAC of the authority's fingerprint, which only a holder of
/// the token can compute. The client doesn't send the token before it has checked this proof.
///
/// In the error messages, a *home* is a Millrace data directory, such as `~/.millrace`.
public final class AuthorityTrust implements TlsChoice {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_PROOF_BYTES = 256;

  /// The TLS server name (SNI) that asks a gateway for the certificate from the cluster's own
  /// authority.
  private static final Optional<String> SERVER_NAME = Optional.of(ServerCertificates.INTERNAL_NAME);

  private final BearerToken token;

  /// Where the authority's certificate is saved once it is proven, or empty not to save it.
  private final Optional<Path> file;

  private final Consumer<String> warnings;

  /// The settings that `decide` chose at the first connection. Later connections reuse them.
  @GuardedBy("this")
  private @Nullable TlsChoice chosen;

  private AuthorityTrust(BearerToken token, Optional<Path> file, Consumer<String> warnings) {
    this.token = token;
    this.file = file;
    this.warnings = warnings;
  }

  /// Returns TLS settings that save the authority's certificate in a file. Until that file exists,
  /// a gateway that doesn't support TLS is called unencrypted.
  ///
  /// @param warnings receives a warning before such a gateway is called
  public static TlsChoice keptIn(Path file, BearerToken token, Consumer<String> warnings) {
    return new AuthorityTrust(token, Optional.of(file), warnings);
  }

  /// Returns TLS settings that don't save the authority, and never fall back to plain HTTP.
  public static TlsChoice provenBy(BearerToken token) {
    return new AuthorityTrust(token, Optional.empty(), _ -> {});
  }

  @Override
  public synchronized Optional<Settings> choose(String host, int port) throws IOException {
    if (chosen == null) {
      chosen = decide(new Endpoint(host, port));
    }
    return chosen.choose(host, port);
  }

  /// Uses the saved authority if there is one, and otherwise fetches it from the gateway. Falls
  /// back to plain HTTP only for [#keptIn], and only if the gateway responded without TLS.
  private TlsChoice decide(Endpoint gateway) throws IOException {
    if (file.isPresent() && Files.exists(file.get())) {
      return verifying(gateway, Pem.certificates(file.get()).getFirst());
    }
    X509Certificate authority;
    try {
      authority = fetchProvenAuthority(gateway);
    } catch (SSLException e) {
      if (file.isEmpty() || !ApiClient.respondedWithoutTls(e)) {
        throw e;
      }
      warnings.accept(
          "gateway %s: it does not support HTTPS, so the token and the files are sent unencrypted: upgrade it"
              .formatted(gateway));
      return PLAIN;
    }
    file.ifPresent(path -> saveAuthority(path, authority));
    return verifying(gateway, authority);
  }

  private X509Certificate fetchProvenAuthority(Endpoint gateway) throws IOException {
    // Receives the last certificate of the presented chain, which claims to be the authority.
    AtomicReference<X509Certificate> last = new AtomicReference<>();
    TlsChoice acceptAnyCertificate =
        TlsChoice.of(
            ServerTrust.context(presented -> last.set(presented.chain().getLast())), SERVER_NAME);
    try (ConnectionPool connections =
            new ConnectionPool(
                gateway.host(),
                gateway.port(),
                /* socket= */ Optional.empty(),
                acceptAnyCertificate);
        HttpConnection connection = connections.connect();
        var _ = connection.startTimeout(RESPONSE_TIMEOUT)) {
      Call call = new Call("GET", ApiNames.AUTHORITY_PROOF, Map.of());
      connection.send(call, "Host: " + gateway + "\r\n", new byte[0], 0);
      HttpReply response = connection.receive(call.method());
      if (response.failed()) {
        throw new IOException("it returned status " + response.status());
      }
      X509Certificate authority = Objects.requireNonNull(last.get());
      byte[] expected = token.proofOf(Fingerprint.of(authority)).getBytes(US_ASCII);
      if (!MessageDigest.isEqual(response.body().readNBytes(MAX_PROOF_BYTES), expected)) {
        throw new MillraceException(
            ErrorCode.UNAUTHENTICATED,
            "gateway %s: it doesn't recognise this home's token: copy the files 'gateways' and 'token' from a gateway's home again, or use 'millrace login'"
                .formatted(gateway));
      }
      return authority;
    }
  }

  /// Saves the authority's certificate in a file. Several commands may do so at once, so each
  /// writes its own temporary file and renames it. The folder may be read-only, so a failure only
  /// causes a warning, and not even that if another command has created the file.
  private void saveAuthority(Path path, X509Certificate authority) {
    Path temporaryFile =
        path.resolveSibling(path.getFileName() + "." + ProcessHandle.current().pid());
    try {
      Pem.write(temporaryFile, authority);
      Files.move(temporaryFile, path, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (!Files.exists(path)) {
        warnings.accept(
            "file %s: it can't be written, so a later command may accept plain HTTP: make its folder writable"
                .formatted(path));
      }
    }
  }

  /// Returns TLS settings that accept only a valid certificate issued by `authority`.
  private TlsChoice verifying(Endpoint gateway, X509Certificate authority) {
    Consumer<ServerTrust.PresentedChain> chainCheck =
        presented ->
            presented
                .problemUnder(authority, Clock.system())
                .ifPresent(problem -> {
                  throw new MillraceException(
                      ErrorCode.UNAUTHENTICATED,
                      "gateway %s: its certificate is not valid for this home's cluster (%s): check the clocks and that the cluster has a leader%s"
                          .formatted(
                              gateway,
                              problem,
                              file.map(path -> "; if the cluster was replaced, remove " + path)
                                  .orElse("")));
                });
    return TlsChoice.of(ServerTrust.context(chainCheck), SERVER_NAME);
  }
}
