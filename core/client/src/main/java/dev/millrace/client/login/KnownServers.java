package dev.millrace.client.login;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.remote.CertificateTrust;
import dev.millrace.client.remote.LoginFiles;
import dev.millrace.http.client.TlsChoice;
import dev.millrace.http.tls.Fingerprint;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The `known-servers` file in the user's Millrace data directory, which lists the server
/// certificates that the user has accepted. Each line has a server address and a fingerprint. The
/// file is kept after logout.
public final class KnownServers {
  private final Path file;

  public KnownServers(Path home) {
    this.file = home.resolve("known-servers");
  }

  /// The accepted fingerprint. Throws CONFIGURATION for a damaged line.
  public Optional<Fingerprint> find(URI server) {
    Optional<String> text = Optional.ofNullable(LoginFiles.read(file).get(keyOf(server)));
    try {
      return text.map(Fingerprint::parse);
    } catch (MillraceException e) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          "file " + file + ": the entry for " + server + " is damaged: remove it, and log in again",
          e);
    }
  }

  /// Replaces the server's line, or removes it when there is no fingerprint.
  public void put(URI server, Optional<Fingerprint> accepted) {
    Map<String, String> entries = LoginFiles.read(file);
    entries.remove(keyOf(server));
    accepted.ifPresent(fingerprint -> entries.put(keyOf(server), fingerprint.text()));
    LoginFiles.write(file, entries);
  }

  /// Returns the TLS settings for connecting to `server`, which take the accepted certificate into
  /// account.
  public TlsChoice tls(URI server) {
    return "http".equals(server.getScheme())
        ? TlsChoice.PLAIN
        : CertificateTrust.of(server, find(server));
  }

  /// Omits the URL's path, because a certificate applies to the whole server.
  private static String keyOf(URI server) {
    return server.getScheme() + "://" + server.getRawAuthority();
  }
}
