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

/// A complete response from an S3 server, held in memory.
///
/// @param errorResponse the error, or empty on success
/// @param headers keyed by lower-case name
public record BufferedResponse(
    Bytes body, Optional<ErrorResponse> errorResponse, Map<String, String> headers) {
  /// Whether the response comes from MinIO. Several headers are checked, because a proxy replaces
  /// `Server` but passes on the others.
  public boolean isFromMinio() {
    return headers.getOrDefault("server", "").startsWith("MinIO")
        || headers.getOrDefault("x-amz-id-2", "").matches("[0-9a-f]{64}")
        || headers.getOrDefault("content-security-policy", "").equals("block-all-mixed-content")
        || headers.keySet().stream().anyMatch(name -> name.startsWith("x-minio-"));
  }

  public boolean failedWith(Predicate<ErrorResponse> reason) {
    return errorResponse.filter(reason).isPresent();
  }

  /// Parses the body as XML. An error response is thrown as its failure, and unexpected XML as
  /// BAD_INPUT.
  public <T> T read(String root, Function<XmlElement, T> read) {
    if (errorResponse.isPresent()) {
      throw errorResponse.get().failure();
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
