package dev.millrace.client.login;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.Digests;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.NetworkOperations.VerifiedGateway;
import dev.millrace.client.remote.CertificateTrust;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.GatewaySource;
import dev.millrace.http.client.TlsChoice;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.http.tls.ServerTrust;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The gateways that a saved login may use: the *named server*, which the user gave to `millrace
/// login`, and the other gateways of its cluster. Thread-safe.
///
/// A gateway that is already trusted lists the other gateways with the fingerprints of their
/// certificates. The login's token is sent to another gateway only if it presents a listed
/// certificate. Trusting the cluster's certificate authority wouldn't be safe, because it also
/// certifies workers and storage nodes.
///
/// The list is cached in the file `login-gateways` in the user's data directory. Each line has a
/// name and a value:
///
/// - `https://HOST:PORT`, once for each gateway: the fingerprint of its certificate.
/// - `token-sha256`: the hash of the token of the login that the list belongs to.
/// - `updated`: the time of the last attempt to update the list.
/// - `preferred`: the gateway to try first, which is the one that last responded.
/// - `removed`: the fingerprint that the user accepted for the named server, if that server has
///   since left the cluster.
final class LoginGateways implements GatewaySource {
  static final String FILE = "login-gateways";

  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);
  private static final int MAX_GATEWAYS = 64;
  private static final String TOKEN = "token-sha256";
  private static final String UPDATED = "updated";
  private static final String PREFERRED = "preferred";
  private static final String REMOVED = "removed";

  private final Login login;
  private final Path home;
  private final KnownServers knownServers;
  private final Clock clock;
  private final String tokenHash;

  /// The lines of the file, by name.
  @GuardedBy("this")
  private final Map<String, String> entries;

  LoginGateways(Login login, Path home, Clock clock) {
    this.login = login;
    this.home = home;
    this.knownServers = new KnownServers(home);
    this.clock = clock;
    this.tokenHash = Text.hex(Digests.sha256().digest(login.token().reveal().getBytes(US_ASCII)));
    // The list is only a cache, and a command under sudo may have left it unreadable.
    Map<String, String> saved =
        Failures.emptyOn(ErrorCode.IO_ERROR, () -> LoginFiles.read(home.resolve(FILE)))
            .orElse(Map.of());
    // The list of an earlier login may describe another cluster.
    this.entries = tokenHash.equals(saved.get(TOKEN)) ? saved : new LinkedHashMap<>();
  }

  @Override
  public synchronized List<Gateway> gateways() {
    List<URI> all =
        Stream.concat(Stream.of(login.server()), listedFingerprints().keySet().stream())
            .distinct()
            .toList();
    String preferred = entries.getOrDefault(PREFERRED, "");
    // Move the preferred gateway to the front. The named server is marked as the caller's `own`
    // gateway, so that calls about a single node, such as adding a disk, go to it.
    return Stream.concat(all.stream().filter(it -> it.toString().equals(preferred)), all.stream())
        .distinct()
        .map(it ->
            new Gateway(it, Optional.empty(), login.token(), it.equals(login.server()), tls(it)))
        .toList();
  }

  @Override
  public synchronized boolean canFailOver() {
    return listedFingerprints().keySet().stream()
        .anyMatch(address -> !address.equals(login.server()));
  }

  /// Returns the fingerprints by address. A damaged line is ignored until the next update.
  @GuardedBy("this")
  private Map<URI, String> listedFingerprints() {
    Map<URI, String> listed = new LinkedHashMap<>();
    entries.forEach((name, fingerprint) -> {
      if (name.startsWith("https://")) {
        Failures.emptyOn(Failures.USER_ERRORS, () -> Login.server(name))
            .ifPresent(address -> listed.put(address, fingerprint));
      }
    });
    return listed;
  }

  private TlsChoice tls(URI address) {
    return address.getScheme().equals("http")
        ? TlsChoice.PLAIN
        : TlsChoice.of(
            ServerTrust.context(presented -> verify(address, presented)), Optional.empty());
  }

  /// Checks the certificate that a server presents. Any certificate in the gateway list is
  /// accepted.
  ///
  /// The named server may also present the certificate that the user accepted for it. If the user
  /// accepted none, it may present a publicly trusted certificate. A certificate that is recorded
  /// as removed from the cluster is refused in both cases.
  private synchronized void verify(URI address, ServerTrust.PresentedChain presented) {
    Fingerprint fingerprint = presented.fingerprint();
    if (listedFingerprints().containsValue(fingerprint.text())) {
      return;
    }
    boolean isNamedServer = address.equals(login.server());
    Optional<Fingerprint> accepted = knownServers.find(login.server());
    if (!isNamedServer
        || fingerprint.text().equals(entries.get(REMOVED))
        || !accepted.map(fingerprint::equals).orElseGet(presented::publiclyTrusted)) {
      // The error says that the certificate has changed if a specific one was expected, either
      // from the gateway list or because the user accepted it.
      throw CertificateTrust.refusal(address, fingerprint, !isNamedServer || accepted.isPresent());
    }
  }

  @Override
  public void responded(URI gateway, Supplier<List<VerifiedGateway>> fetchGateways) {
    if (tryStartUpdate(gateway)) {
      try {
        update(fetchGateways);
      } catch (MillraceException _) {
        // Ignore the failure, because the user's own call succeeded. The server may run an earlier
        // release, or the data directory may be read-only.
      }
    }
  }

  /// Whether the list needs refreshing, because it is old or another gateway has taken over. If
  /// this returns true, the calling thread must do the update.
  private synchronized boolean tryStartUpdate(URI gateway) {
    long nowMillis = clock.currentMillis();
    String updated = entries.getOrDefault(UPDATED, "");
    if (updated.matches("\\d{1,18}")
        && Math.abs(nowMillis - Long.parseLong(updated)) < REFRESH_INTERVAL.toMillis()
        && gateway.toString().equals(entries.get(PREFERRED))) {
      return false;
    }
    entries.put(UPDATED, Long.toString(nowMillis));
    entries.put(PREFERRED, gateway.toString());
    return true;
  }

  private void update(Supplier<List<VerifiedGateway>> fetchGateways) {
    // Only the saved login may update the list. This token may instead be one that is still being
    // tested, or one that has been logged out.
    if (Login.find(home)
        .filter(saved -> saved.token().reveal().equals(login.token().reveal()))
        .isEmpty()) {
      return;
    }
    Map<URI, String> current = new LinkedHashMap<>();
    try {
      for (VerifiedGateway gateway : fetchGateways.get().stream().limit(MAX_GATEWAYS).toList()) {
        // One unusable address must not make the gateways after it look removed.
        Failures.emptyOn(Failures.USER_ERRORS, () -> Login.server(gateway.url()))
            .ifPresent(url -> current.put(url, Fingerprint.parse(gateway.fingerprint()).text()));
      }
    } finally {
      // Save even after a failure, so that the file has the time of this attempt and the preferred
      // gateway.
      save(current);
    }
  }

  /// Updates the gateway list and writes the file.
  ///
  /// @param current the server's gateway list. If it is empty, the saved list is kept
  private synchronized void save(Map<URI, String> current) {
    if (!current.isEmpty()) {
      updateNamedServerTrust(current);
      entries.keySet().removeIf(name -> name.startsWith("https://"));
      current.forEach((address, fingerprint) -> entries.put(address.toString(), fingerprint));
    }
    entries.put(TOKEN, tokenHash);
    LoginFiles.write(home.resolve(FILE), entries);
  }

  /// Stops trusting the certificate that the user accepted once it disappears from the gateway
  /// list. If a new gateway is listed at the same address, its certificate is accepted instead. A
  /// proxy's certificate was never in the list, so it remains trusted.
  @GuardedBy("this")
  private void updateNamedServerTrust(Map<URI, String> current) {
    String accepted = knownServers.find(login.server()).map(Fingerprint::text).orElse("");
    if (listedFingerprints().containsValue(accepted) && !current.containsValue(accepted)) {
      entries.put(REMOVED, accepted);
    }
    String replacement = current.get(login.server());
    if (replacement != null && accepted.equals(entries.get(REMOVED))) {
      knownServers.put(login.server(), Optional.of(Fingerprint.parse(replacement)));
    }
  }
}
