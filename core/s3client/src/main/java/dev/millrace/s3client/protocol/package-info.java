/// The parts of the S3 protocol that Millrace's S3 endpoint and its S3 client share: errors, XML,
/// encodings and signatures.
///
/// Start with `S3Error`, which lists the error codes and maps Millrace's own to them. A request's
/// path and query are encoded by `UriCoding`, and its signature is computed with a `SigningKey`,
/// which the client does through `RequestSigner`. XML bodies are parsed by `XmlElement` and written
/// by `XmlWriter`.
@NullMarked
package dev.millrace.s3client.protocol;

import org.jspecify.annotations.NullMarked;
