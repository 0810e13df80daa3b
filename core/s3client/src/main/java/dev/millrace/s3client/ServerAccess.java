package dev.millrace.s3client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.http.client.ExternalHttpClient;
import dev.millrace.http.client.ProxyChoice;
import dev.millrace.http.tls.ServerTrust;
import dev.millrace.s3client.protocol.RequestSigner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/// The credentials for an S3 server, and the HTTP client that reaches it. Both are configured only
/// from the standard AWS and proxy environment variables.
public record ServerAccess(RequestSigner signer, ExternalHttpClient client) {
  static final String DEFAULT_REGION = "us-east-1";

  /// Reads the variables. It fails with CONFIGURATION when one is missing or wrong.
  public static ServerAccess of(S3Address address, Function<String, Optional<String>> variables) {
    Function<String, Optional<String>> headerSafeVariables =
        name -> variables.apply(name).map(value -> requireHeaderSafe(name, value));
    return new ServerAccess(
        new RequestSigner(
            headerSafeVariables.apply("AWS_ACCESS_KEY_ID").orElseThrow(ServerAccess::noKey),
            variables.apply("AWS_SECRET_ACCESS_KEY").orElseThrow(ServerAccess::noKey),
            headerSafeVariables.apply("AWS_SESSION_TOKEN"),
            headerSafeVariables
                .apply("AWS_REGION")
                .or(() -> headerSafeVariables.apply("AWS_DEFAULT_REGION"))
                .orElse(DEFAULT_REGION)),
        new ExternalHttpClient(
            ProxyChoice.forRequests(URI.create(address.server().origin()), variables),
            address.server().secure()
                ? variables.apply("AWS_CA_BUNDLE").map(ServerAccess::trusting)
                : Optional.empty()));
  }

  /// Checks a value that goes into a header.
  private static String requireHeaderSafe(String name, String value) {
    if (!value.matches("[!-~]+")) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          name + ": it has a space, or a character that is not ASCII: correct it");
    }
    return value;
  }

  private static MillraceException noKey() {
    return new MillraceException(
        ErrorCode.CONFIGURATION,
        "S3 server: no access key: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to credentials for that server");
  }

  private static SSLContext trusting(String file) {
    try {
      return ServerTrust.ofBundle(Path.of(file));
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          "AWS_CA_BUNDLE '%s': no certificate can be read from it: specify a file with certificates in PEM"
              .formatted(Text.printable(file)),
          e);
    }
  }
}
