package dev.millrace.s3client.settings;

import dev.millrace.client.s3.BucketAccess.CorsRule;
import dev.millrace.s3client.protocol.HeaderText;
import dev.millrace.s3client.protocol.S3Error;
import dev.millrace.s3client.protocol.XmlElement;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Reads CORS rules.
public final class CorsXml {
  private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE", "HEAD");

  private CorsXml() {}

  public static CorsRule rule(XmlElement xml) {
    xml.allowOnly(
        "ID", "AllowedOrigin", "AllowedMethod", "AllowedHeader", "ExposeHeader", "MaxAgeSeconds");
    Function<String, List<String>> texts =
        name -> xml.all(name).stream().map(it -> it.text().strip()).toList();
    var rule =
        new CorsRule(
            xml.text("ID"),
            texts.apply("AllowedOrigin"),
            texts.apply("AllowedMethod"),
            texts.apply("AllowedHeader"),
            texts.apply("ExposeHeader"),
            xml.optional("MaxAgeSeconds").map(XmlElement::number));
    if (rule.origins().isEmpty() || rule.methods().isEmpty()) {
      throw S3Error.MALFORMED_XML.exception(
          "A CORSRule needs an AllowedOrigin and an AllowedMethod");
    }
    if (!METHODS.containsAll(rule.methods())
        || !rule.exposed().stream().allMatch(name -> HeaderText.valid(name, ""))) {
      throw S3Error.INVALID_REQUEST.exception(
          "A CORSRule has an unknown method, or an ExposeHeader that is not a header name");
    }
    return rule;
  }
}
