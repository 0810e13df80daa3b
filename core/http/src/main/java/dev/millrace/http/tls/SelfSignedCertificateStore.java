package dev.millrace.http.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A server's self-signed certificate, which is created on first use and stored in a folder.
/// Damaged files cause a CONFIGURATION error instead of being replaced, because clients remember
/// the certificate. Thread-safe.
public final class SelfSignedCertificateStore {
  private static final Logger LOG = LoggerFactory.getLogger(SelfSignedCertificateStore.class);

  private final Path folder;
  private final KeyFiles files;
  private final Supplier<List<String>> hosts;
  private final Clock clock;

  @GuardedBy("this")
  private @Nullable Credential key;

  /// Creates the holder without reading any file.
  ///
  /// @param hosts the host names and addresses to put into a new certificate
  public SelfSignedCertificateStore(Path folder, Supplier<List<String>> hosts, Clock clock) {
    this.folder = folder;
    this.files = new KeyFiles(folder.resolve("certificate.pem"), folder.resolve("key.pem"));
    this.hosts = hosts;
    this.clock = clock;
  }

  /// Returns the certificate without reading the key, which takes much longer.
  synchronized X509Certificate certificate() {
    return key == null && Files.exists(files.certificate())
        ? readStored(() -> Pem.certificates(files.certificate()).getFirst())
        : key().certificate();
  }

  public synchronized Credential key() {
    if (key == null) {
      key = Files.exists(files.certificate()) ? readStored(files::read) : create();
    }
    return key;
  }

  /// Replaces the certificate unless it is valid for `host`. Returns whether it was replaced.
  synchronized boolean renewUnlessValidFor(String host) {
    if (SelfSignedCertificates.covers(certificate(), host)) {
      return false;
    }
    try {
      // Delete the old certificate first. Otherwise a crash could leave it beside the new key.
      Files.deleteIfExists(files.certificate());
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "folder %s: can't replace its certificate: make the folder writable".formatted(folder),
          e);
    }
    key = create();
    return true;
  }

  private <T> T readStored(Supplier<T> read) {
    try {
      return read.get();
    } catch (MillraceException e) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          "folder %s: its certificate or key is damaged: restore it, or remove it to get a new certificate"
              .formatted(folder),
          e);
    }
  }

  /// Creates and saves a new key and certificate. The certificate is written last, so it never
  /// exists without its key. A failure to save is only logged, so that a full disk doesn't disable
  /// HTTPS.
  private Credential create() {
    Credential created = SelfSignedCertificates.create(hosts.get(), clock);
    try {
      Files.createDirectories(folder);
      Pem.write(files.key(), "PRIVATE KEY", created.key().getEncoded());
      Pem.write(files.certificate(), created.certificate());
    } catch (IOException e) {
      LOG.warn(
          "event=certificate-not-kept folder={} reason=\"{}: the next start makes another\"",
          folder,
          e.toString());
    }
    return created;
  }
}
