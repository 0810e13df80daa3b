package dev.millrace.s3.imports;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.s3.auth.RequestSigner;
import dev.millrace.s3.protocol.S3Exception;
import dev.millrace.s3.protocol.UriCoding;
import dev.millrace.s3.protocol.XmlElement;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;

/// The S3 server that an import reads. It gets only GET and HEAD, with the bucket in the path, and
/// its redirects are not followed. Thread-safe.
///
/// A failure is BAD_INPUT when it may concern only the bucket or version that was asked for. The
/// caller adds that name to the message.
public final class SourceServer {
  /// Of a request that fails in a way that may pass.
  static final int ATTEMPTS = 5;

  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final int CONNECT_MILLIS = 10_000;
  private static final int SILENCE_MILLIS = 60_000;

  /// This limit is enough for a listing of 1,000 percent-encoded keys of 1,024 bytes.
  private static final int DOCUMENT_BYTES = (int) (16 * ByteUnits.MIB);

  private final URI server;
  private final SourceAccess access;
  private final Clock clock;
  private final Consumer<Duration> pause;

  /// Makes no connection yet.
  ///
  /// @param pause waits before another attempt, and may throw to end the import
  public SourceServer(URI server, SourceAccess access, Clock clock, Consumer<Duration> pause) {
    this.server = server;
    this.access = access;
    this.clock = clock;
    this.pause = pause;
  }

  /// A request without a body.
  ///
  /// @param path not encoded, and without its first slash
  record Request(
      String method, String path, Map<String, String> query, Map<String, String> headers) {
    static Request get(String path, Map<String, String> query) {
      return new Request("GET", path, query, Map.of());
    }

    /// Makes a request for one version. `more` has further parameters of its query.
    static Request of(
        String method, String bucket, SourceVersion version, Map<String, String> more) {
      Map<String, String> query = new HashMap<>(more);
      if (!version.id().isEmpty()) {
        query.put("versionId", version.id());
      }
      return new Request(method, bucket + "/" + version.key(), query, Map.of());
    }

    Request from(long offset) {
      return new Request(method, path, query, Map.of("Range", "bytes=" + offset + "-"));
    }
  }

  /// What the source answers.
  ///
  /// @param headers names in lower case; each character of a value is one byte
  /// @param refusal absent for a success
  record Reply(Map<String, String> headers, InputStream body, Optional<SourceRefusal> refusal) {
    Reply required() {
      if (refusal.isPresent()) {
        throw refusal.get().failure();
      }
      return this;
    }

    String header(String name) {
      return headers.getOrDefault(name, "");
    }
  }

  /// The names of all buckets.
  public List<String> buckets() {
    return required(
        Request.get("", Map.of()),
        "ListAllMyBucketsResult",
        xml ->
            xml.required("Buckets").all("Bucket").stream()
                .map(bucket -> bucket.required("Name").text())
                .toList());
  }

  /// Whether a bucket has versioning, or had it once.
  public boolean versioned(String bucket) {
    return optional(
            Request.get(bucket, Map.of("versioning", "")),
            "VersioningConfiguration",
            xml -> xml.text("Status").orElse("").matches("Enabled|Suspended"))
        .orElse(false);
  }

  /// Reads the tags of a version. Some servers send no count of tags with an object, so this always
  /// asks.
  Map<String, String> tags(String bucket, SourceVersion version) {
    Map<String, String> tags = new HashMap<>();
    optional(
            Request.of("GET", bucket, version, Map.of("tagging", "")),
            "Tagging",
            xml -> xml.all("TagSet").stream().flatMap(set -> set.all("Tag").stream()).toList())
        .orElse(List.of())
        .forEach(tag -> tags.put(tag.text("Key").orElse(""), tag.text("Value").orElse("")));
    return tags;
  }

  /// Reads an XML answer.
  <T> T required(Request request, String root, Function<XmlElement, T> read) {
    return document(request, root, read, false).orElseThrow();
  }

  /// Reads an XML answer. The result is empty when the source does not have this operation.
  private <T> Optional<T> optional(Request request, String root, Function<XmlElement, T> read) {
    return document(request, root, read, true);
  }

  private <T> Optional<T> document(
      Request request, String root, Function<XmlElement, T> read, boolean mayLack) {
    for (int attempt = 1; ; attempt++) {
      Reply reply = send(request);
      if (mayLack && reply.refusal().filter(SourceRefusal::notImplemented).isPresent()) {
        return Optional.empty();
      }
      try (InputStream body = reply.required().body()) {
        return Optional.of(read.apply(XmlElement.parse(body.readNBytes(DOCUMENT_BYTES), root)));
      } catch (IOException e) {
        await(attempt, e);
      } catch (S3Exception | DateTimeParseException e) {
        throw new MillraceException(
            ErrorCode.BAD_INPUT,
            "the answer of the source is not a valid "
                + root
                + ": check that the URL names its S3 endpoint, with the bucket in the path",
            e);
      }
    }
  }

  /// Sends a request, and repeats it after a failure that may pass.
  Reply send(Request request) {
    for (int attempt = 1; ; attempt++) {
      try {
        Reply reply = sendOnce(request);
        if (attempt == ATTEMPTS || reply.refusal().filter(SourceRefusal::temporary).isEmpty()) {
          return reply;
        }
        pause(attempt);
      } catch (IOException e) {
        await(attempt, e);
      }
    }
  }

  /// Pauses after a broken connection. UNAVAILABLE after the last attempt.
  void await(int attempt, IOException failure) {
    if (attempt >= ATTEMPTS) {
      String remedy =
          failure instanceof SSLException
              ? "check that it speaks HTTPS, and name its certificate in AWS_CA_BUNDLE"
              : "check the URL and that the server runs, and run the import again";
      String reason = failure.getClass().getSimpleName() + " " + failure.getMessage();
      throw new MillraceException(
          ErrorCode.UNAVAILABLE,
          "the connection to " + server + " fails (" + Text.printable(reason) + "): " + remedy,
          failure);
    }
    pause(attempt);
  }

  private void pause(int attempt) {
    pause.accept(FIRST_PAUSE.multipliedBy(1L << (attempt - 1)));
  }

  /// Unlike `HttpClient`, this client has a time limit for each read of a body.
  private Reply sendOnce(Request request) throws IOException {
    String path = "/" + UriCoding.encodePath(request.path());
    String query = RequestSigner.query(request.query());
    URI target = URI.create(server + path + (query.isEmpty() ? "" : "?" + query));
    var connection = (HttpURLConnection) target.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      access.trust().ifPresent(secure::setSSLSocketFactory);
    }
    connection.setRequestMethod(request.method());
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(SILENCE_MILLIS);
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Accept-Encoding", "identity");
    request.headers().forEach(connection::setRequestProperty);
    access
        .signer()
        .sign(request.method(), server.getRawAuthority(), path, query, clock.currentMillis())
        .forEach(connection::setRequestProperty);

    int status = connection.getResponseCode();
    Map<String, String> headers = new HashMap<>();
    connection
        .getHeaderFields()
        .forEach((name, values) -> {
          if (name != null) {
            headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values));
          }
        });
    if (status / 100 == 2) {
      return new Reply(headers, connection.getInputStream(), Optional.empty());
    }
    boolean redirect = status / 100 == 3;
    try (InputStream error = redirect ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] body = error == null ? new byte[0] : error.readNBytes(DOCUMENT_BYTES);
      Optional<String> region = Optional.ofNullable(headers.get("x-amz-bucket-region"));
      return new Reply(
          headers,
          InputStream.nullInputStream(),
          Optional.of(SourceRefusal.of(status, body, region)));
    }
  }
}
