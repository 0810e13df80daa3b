package dev.millrace.s3client;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.s3client.protocol.S3Exception;
import dev.millrace.s3client.protocol.XmlElement;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// A whole answer of an S3 server.
///
/// @param refusal absent for a success
/// @param headers by their names in lower case
public record Document(Bytes body, Optional<Refusal> refusal, Map<String, String> headers) {
  /// Whether the document comes from MinIO. A proxy replaces the header `Server`, and passes on the
  /// others.
  public boolean ofMinio() {
    return headers.getOrDefault("server", "").startsWith("MinIO")
        || headers.getOrDefault("x-amz-id-2", "").matches("[0-9a-f]{64}")
        || headers.getOrDefault("content-security-policy", "").equals("block-all-mixed-content")
        || headers.keySet().stream().anyMatch(name -> name.startsWith("x-minio-"));
  }

  public boolean refused(Predicate<Refusal> reason) {
    return refusal.filter(reason).isPresent();
  }

  /// Reads it as XML. A refusal is thrown, and other XML is BAD_INPUT.
  public <T> T read(String root, Function<XmlElement, T> read) {
    if (refusal.isPresent()) {
      throw refusal.get().failure();
    }
    try {
      return read.apply(XmlElement.parse(body.toArray(), root));
    } catch (S3Exception | DateTimeParseException e) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "the server's response is not a valid %s: check that the URL points to its S3 endpoint, with the bucket in the path"
              .formatted(root),
          e);
    }
  }
}
