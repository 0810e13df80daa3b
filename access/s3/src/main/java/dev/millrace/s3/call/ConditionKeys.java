package dev.millrace.s3.call;

import dev.millrace.http.Exchange;
import dev.millrace.s3.auth.Signer;
import dev.millrace.s3.protocol.S3Request;
import dev.millrace.s3.protocol.UriCoding;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the conditions of a bucket policy can know of a request.
record ConditionKeys(
    Exchange exchange, S3Request request, Signer signer, Optional<String> version) {
  /// The values of a condition key, whose name is in lower case.
  List<String> values(String key) {
    if (key.startsWith("s3:requestobjecttag")) {
      Map<String, String> tags = S3Request.parameters(request.header("x-amz-tagging").orElse(""));
      return key.contains("/")
          ? Optional.ofNullable(tags.get(key.substring(key.indexOf('/') + 1))).stream().toList()
          : List.copyOf(tags.keySet());
    }
    Optional<String> value =
        switch (key) {
          case "aws:securetransport" -> Optional.of(Boolean.toString(exchange.secure()));
          case "aws:referer" -> request.header("referer");
          case "aws:useragent" -> request.header("user-agent");
          case "s3:authtype" -> Optional.of(signer.kind().authType());
          case "s3:versionid" -> version;
          case "s3:if-match", "s3:if-none-match" -> request.header(key.substring(3));
          case "s3:x-amz-copy-source" ->
              request
                  .header(key.substring(3))
                  .map(it -> UriCoding.decode(it).replaceFirst("^/", ""));
          case "s3:prefix", "s3:delimiter", "s3:max-keys" -> request.parameter(key.substring(3));
          default ->
              key.startsWith("s3:x-amz-") ? request.header(key.substring(3)) : Optional.empty();
        };
    return value.stream().toList();
  }
}
