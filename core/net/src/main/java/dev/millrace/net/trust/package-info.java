/// Authentication between nodes: the cluster's certificate authorities, node identities, and the
/// key and trust managers for mutual TLS.
///
/// Start with `CertificateAuthority`, which issues each node a short-lived certificate that
/// contains its `Identity`. In a handshake, `NodeKeySelector` presents this node's certificate, and
/// `PeerTrust` validates the peer's and checks that its node is admitted. Host names play no part,
/// and removing a node from the cluster map takes the place of revocation.
@NullMarked
package dev.millrace.net.trust;

import org.jspecify.annotations.NullMarked;
