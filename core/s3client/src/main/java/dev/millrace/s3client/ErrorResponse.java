package dev.millrace.s3client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.s3client.protocol.S3Exception;
import dev.millrace.s3client.protocol.XmlElement;
import java.util.Map;
import java.util.Optional;

/// An error response from an S3 server.
///
/// @param code the S3 error code, or an empty string if the response has none
/// @param region the bucket's region, if the server reports it
/// @param storageClass the storage class of an object that must be restored before it can be read
public record ErrorResponse(
    int status,
    String code,
    String message,
    Optional<String> region,
    Optional<String> storageClass) {
  static ErrorResponse of(int status, byte[] body, Map<String, String> headers) {
    Optional<String> region = Optional.ofNullable(headers.get("x-amz-bucket-region"));
    try {
      XmlElement error = XmlElement.parse(body, "Error");
      return new ErrorResponse(
          status,
          error.text("Code").orElse(""),
          error.text("Message").orElse(""),
          error.text("Region").or(() -> region),
          error.text("AccessTier").or(() -> error.text("StorageClass")));
    } catch (S3Exception _) {
      return new ErrorResponse(status, "", "", region, Optional.empty());
    }
  }

  /// Whether the server doesn't support this operation at all.
  public boolean notImplemented() {
    return status == 501 || status == 405 || code.equals("NotImplemented");
  }

  /// Whether the access key is valid, but lacks permission for this request. `failure` maps such a
  /// 403 to BAD_INPUT, whereas it maps invalid credentials to ACCESS_DENIED.
  public boolean denied() {
    return status == 403 && !archived() && failure().code() == ErrorCode.BAD_INPUT;
  }

  /// Whether the object is in a storage class from which it must first be restored.
  public boolean archived() {
    return code.equals("InvalidObjectState");
  }

  /// Whether the error only means that a bucket setting, or a version's lock, isn't set. Examples
  /// are `NoSuchTagSet` and `ObjectLockConfigurationNotFoundError`, but not a missing bucket, key
  /// or version.
  public boolean meansNotConfigured() {
    return code.matches("NoSuch(?!(Bucket|Key|Version)$).+|.+NotFound(Error)?");
  }

  /// Whether the same request may succeed a moment later.
  public boolean temporary() {
    return status == 408
        || status == 429
        || (status >= 500 && status != 501 && status != 507)
        || code.matches(
            "SlowDown.*|ServiceUnavailable|InternalError|RequestTimeout|OperationAborted");
  }

  /// Converts the error to an exception for the user. Its code is BAD_INPUT if the problem may
  /// affect only this request, and ACCESS_DENIED if every other request would fail too.
  public MillraceException failure() {
    return switch (code) {
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
          failure(
              ErrorCode.ACCESS_DENIED,
              "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to valid credentials for that server");
      case "RequestTimeTooSkewed" ->
          failure(ErrorCode.ACCESS_DENIED, "synchronise the clocks on both machines");
      case "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "PermanentRedirect",
          "TemporaryRedirect" ->
          failure(
              ErrorCode.BAD_INPUT,
              "set AWS_REGION to %s, and use the address of that region"
                  .formatted(region.map(Text::printable).orElse("the region of the bucket")));
      case "AccessDenied" ->
          failure(
              ErrorCode.BAD_INPUT,
              "use a key with permission to list and read the bucket and its versions");
      case "NoSuchBucket" -> failure(ErrorCode.BAD_INPUT, "correct the name in the URL");
      case "NoSuchKey", "NoSuchVersion" ->
          failure(ErrorCode.BAD_INPUT, "it was removed in the meantime, so try again");
      case "InvalidObjectState" ->
          failure(
              ErrorCode.BAD_INPUT,
              "it is in an archive"
                  + storageClass.map(it -> " (storage class " + Text.printable(it) + ")").orElse("")
                  + ", so restore it at the server first, and try again");
      default ->
          failure(
              ErrorCode.BAD_INPUT,
              code.isEmpty() && !temporary()
                  ? "check that the URL has the scheme and port of its S3 endpoint"
                  : "correct that at the server, and try again");
    };
  }

  private MillraceException failure(ErrorCode kind, String remedy) {
    return new MillraceException(kind, describe() + ": " + remedy);
  }

  /// Describes the response for an error message.
  public String describe() {
    return "the server returned "
        + status
        + (code.isEmpty() ? "" : " " + Text.printable(code + " (" + message + ")"));
  }
}
