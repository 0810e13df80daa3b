package dev.millrace.net.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.trust.CertificateAuthority;
import dev.millrace.net.trust.Der;
import dev.millrace.net.trust.Identity;
import dev.millrace.net.trust.NodeKeySelector;
import dev.millrace.wire.crypto.MasterKeys;
import dev.millrace.wire.member.Certificates;
import dev.millrace.wire.member.ClusterSecrets;
import dev.millrace.wire.member.Hello;
import dev.millrace.wire.member.NodeKeys;
import dev.millrace.wire.member.NodeStart;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The credentials with which this node authenticates to its cluster: its keys, its certificate and
/// a [NodeStart]. Thread-safe.
///
/// A `NodeStart` identifies one run of the node's process, by a sequence number (the *generation*)
/// and a random nonce. The node presents it when it connects to a master, and it is valid once the
/// leader has accepted (*granted*) it.
///
/// A master also holds the certificate authorities, which issue the nodes' certificates. It
/// decrypts them from the cluster's *secrets*, which it stores together with its certificates.
final class NodeCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCredentials.class);

  private final Path folder;
  private final Clock clock;
  private final NodeKeys keys;

  /// Presents this node's newest certificate and its private key in TLS handshakes.
  private final NodeKeySelector ownKey;

  private final Identity identity;
  private final SessionKeyRing sessionKeys = new SessionKeyRing();

  // Written under this object's lock, together with their files.
  private volatile Certificates certificates;
  private volatile NodeStart start;
  private volatile @Nullable CertificateAuthorities authorities;

  @GuardedBy("this")
  private boolean homeFingerprintWritten;

  /// Reads the credential files, and records this start on disk.
  NodeCredentials(Path folder, Clock clock) {
    this.folder = folder;
    this.clock = clock;
    this.keys = MemberFile.KEYS.read(folder);
    this.certificates = MemberFile.CERTIFICATES.read(folder);
    this.ownKey = new NodeKeySelector(Der.credential(keys.tlsPrivate(), certificates.chain()));
    this.identity = Identity.of(ownKey.newest().certificate());
    NodeStart last = MemberFile.START.read(folder);
    // If the last start was never granted, present the same one again instead of a new generation.
    this.start =
        last.granted()
            ? new NodeStart(last.generation() + 1, Entropy.secret(), /* granted= */ false)
            : last;
    MemberFile.START.rewrite(folder, start);
  }

  Identity identity() {
    return identity;
  }

  NodeKeys keys() {
    return keys;
  }

  SessionKeyRing sessionKeys() {
    return sessionKeys;
  }

  NodeKeySelector ownKey() {
    return ownKey;
  }

  Certificates certificates() {
    return certificates;
  }

  NodeStart start() {
    return start;
  }

  boolean hasAuthorities() {
    return authorities != null;
  }

  /// Returns the certificate authorities, which only a master holds.
  ///
  /// @throws MillraceException UNAVAILABLE if this node doesn't hold the certificate authorities
  CertificateAuthorities authorities() {
    CertificateAuthorities current = authorities;
    if (current == null) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "node " + identity.node().brief() + ": it is not a master now: ask another one");
    }
    return current;
  }

  /// Whether the certificate needs renewal: half of its lifetime has passed, or the clock was set
  /// back to before it became valid.
  boolean needsRenewal() {
    X509Certificate certificate = ownKey.newest().certificate();
    Instant now = Instant.ofEpochMilli(clock.currentMillis());
    return now.plus(CertificateAuthority.NODE_LIFETIME.dividedBy(2))
            .isAfter(certificate.getNotAfter().toInstant())
        || now.isBefore(certificate.getNotBefore().toInstant());
  }

  /// Adopts whatever this node still needs from the WELCOME message with which a master accepts a
  /// session: the cluster's secrets, a renewed certificate, or its generation.
  ///
  /// @param onGranted called once with the generation, as soon as the grant is durable
  synchronized void accept(Hello.Welcome welcome, IntConsumer onGranted) {
    Certificates issued = welcome.certificates();
    if (issued.hasSecrets() && !certificates.hasSecrets()) {
      // Save the secrets, because a master must be able to start without the other masters.
      MemberFile.CERTIFICATES.write(folder, issued);
      certificates = issued;
    }
    // A master that has the authorities renews its own certificate, in `certifyAsMaster`.
    if (authorities == null && needsRenewal()) {
      renew(issued);
    }
    if (!start.granted()) {
      NodeStart next = new NodeStart(welcome.generation(), start.nonce(), /* granted= */ true);
      MemberFile.START.rewrite(folder, next);
      onGranted.accept(next.generation());
      start = next;
    }
    // Once per process, save the fingerprint that distinguishes this data directory (the *home*)
    // from a copy of it.
    if (!homeFingerprintWritten) {
      homeFingerprintWritten = true;
      MemberFile.FINGERPRINT.writeIfPossible(folder, HomeFingerprint.of(folder));
    }
  }

  /// Decrypts the certificate authorities, and issues this node a master's certificate.
  synchronized void certifyAsMaster(MasterKeys masterKeys) {
    CertificateAuthorities opened =
        new CertificateAuthorities(
            ClusterSecrets.encryptedBy(masterKeys).read(certificates.secrets().toArray()), clock);
    renew(opened.certifyMaster(identity, keys.tlsPublic()));
    authorities = opened;
  }

  /// Makes a former master forget the authorities.
  synchronized void dropSecrets() {
    authorities = null;
    if (certificates.hasSecrets()) {
      // Save the same certificates again, without the secrets.
      renew(certificates, Bytes.EMPTY);
    }
  }

  private void renew(Certificates issued) {
    renew(issued, certificates.secrets());
    LOG.info(
        "event=certificate-renewed until={}",
        ownKey.newest().certificate().getNotAfter().toInstant());
  }

  /// Starts using the certificates `issued`, and saves them together with `secrets`.
  private void renew(Certificates issued, Bytes secrets) {
    ownKey.renew(Der.credential(keys.tlsPrivate(), issued.chain()));
    certificates = issued.withSecrets(secrets);
    MemberFile.CERTIFICATES.writeIfPossible(folder, certificates);
  }
}
