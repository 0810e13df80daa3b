package dev.millrace.s3.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Text;
import dev.millrace.s3.protocol.S3Error;
import dev.millrace.s3.protocol.S3Request;
import dev.millrace.s3.protocol.UriCoding;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signature Version 2, for presigned URLs and forms. boto3 still makes these by default.
final class SignatureV2 {
  static final String ACCESS_KEY = "AWSAccessKeyId";

  private static final String HMAC = "HmacSHA1";

  /// The parameters that are signed. Further ones could change what a URL does.
  private static final Set<String> SIGNED =
      Set.of(
          "partNumber",
          "uploadId",
          "uploads",
          "versionId",
          "acl",
          "tagging",
          "response-cache-control",
          "response-content-disposition",
          "response-content-encoding",
          "response-content-language",
          "response-content-type",
          "response-expires");

  private static final Set<String> OWN = Set.of(ACCESS_KEY, "Expires", "Signature");
  private static final Set<String> AS_HEADERS = Set.of("content-md5", "content-type");

  private SignatureV2() {}

  /// Verifies a presigned URL of an object.
  static void verify(S3Request sent, String secret, long nowMillis) {
    String expires = sent.parameter("Expires").orElse("");
    if (!expires.matches("\\d{1,12}") || Long.parseLong(expires) * 1000 <= nowMillis) {
      throw S3Error.ACCESS_DENIED.exception("Request has expired");
    }
    SortedMap<String, String> signed = new TreeMap<>();
    sent.parameters()
        .forEach((name, value) -> {
          // Values are signed without encoding, so one could swallow the next parameter.
          if (SIGNED.contains(name)
              && SIGNED.stream().noneMatch(next -> value.contains("&" + next))) {
            signed.put(name, value.isEmpty() ? name : name + "=" + UriCoding.bytesOf(value));
          } else if (!OWN.contains(name)
              && !AS_HEADERS.contains(name)
              && !name.startsWith("x-amz-")) {
            throw S3Error.INVALID_REQUEST.exception(
                "Sign a URL with the parameter '"
                    + Text.printable(name)
                    + "' with AWS4-HMAC-SHA256");
          }
        });
    S3Request request = Signatures.withQueryHeaders(sent);
    StringBuilder text = new StringBuilder(request.method()).append('\n');
    text.append(request.header("content-md5").orElse("")).append('\n');
    text.append(request.header("content-type").orElse(""))
        .append('\n')
        .append(expires)
        .append('\n');
    new TreeMap<>(request.headers())
        .forEach((name, value) -> {
          if (name.startsWith("x-amz-")) {
            text.append(name).append(':').append(value).append('\n');
          }
        });
    text.append('/')
        .append(UriCoding.encode(request.bucket()))
        .append('/')
        .append(UriCoding.encodePath(request.key()));
    text.append(signed.isEmpty() ? "" : "?" + String.join("&", signed.values()));
    verify(text.toString(), secret, sent.parameter("Signature").orElse(""));
  }

  /// Verifies the signature of a text whose characters are bytes.
  static void verify(String text, String secret, String signature) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), HMAC));
      if (!MessageDigest.isEqual(
          Base64.getEncoder().encode(mac.doFinal(text.getBytes(ISO_8859_1))),
          signature.getBytes(UTF_8))) {
        throw S3Error.SIGNATURE_DOES_NOT_MATCH.exception();
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("bug: every JDK has " + HMAC, e);
    }
  }
}
