/// Certificates for HTTPS, on both the server and the client side.
///
/// For servers, start with `ServerCertificates`. In each handshake, `SniKeySelector` chooses
/// between the internal certificate and the public one, which is either configured (`KeyFiles`) or
/// self-signed (`SelfSignedCertificateStore`). For clients, start with `ServerTrust`, which
/// verifies a server by a pinned `Fingerprint`, a CA bundle or the standard authorities.
@NullMarked
package dev.millrace.http.tls;

import org.jspecify.annotations.NullMarked;
