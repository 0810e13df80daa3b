package dev.millrace.s3.imports;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.http.client.OutsideClient;
import dev.millrace.http.client.RetryPolicy;
import dev.millrace.s3.auth.RequestSigner;
import dev.millrace.s3.protocol.S3Exception;
import dev.millrace.s3.protocol.UriCoding;
import dev.millrace.s3.protocol.XmlElement;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/// The S3 server that an import reads. It gets only GET and HEAD, with the bucket in the path, and
/// its redirects are not followed. Thread-safe.
///
/// A failure is BAD_INPUT when it may concern only the bucket or version that was asked for. The
/// caller adds that name to the message.
public final class SourceServer {
  /// A request that fails in a way that may pass is sent this many times.
  static final int ATTEMPTS = 5;

  private static final Duration SILENCE = Duration.ofSeconds(60);

  /// This limit is enough for a listing of 1,000 percent-encoded keys of 1,024 bytes.
  private static final int DOCUMENT_BYTES = (int) (16 * ByteUnits.MIB);

  private final URI server;
  private final SourceAccess access;
  private final Clock clock;
  private final RetryPolicy retries;

  /// Makes no connection yet.
  ///
  /// @param pause waits before another attempt, and may throw to end the import
  public SourceServer(URI server, SourceAccess access, Clock clock, Consumer<Duration> pause) {
    this.server = server;
    this.access = access;
    this.clock = clock;
    this.retries = new RetryPolicy(ATTEMPTS, pause);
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
    try {
      OutsideClient.Reply reply = access.client().send(() -> signed(request), SILENCE, retries);
      if (reply.success()) {
        return new Reply(reply.headers(), reply.body(), Optional.empty());
      }
      Optional<String> region = Optional.ofNullable(reply.headers().get("x-amz-bucket-region"));
      var refusal = SourceRefusal.of(reply.status(), reply.body().readAllBytes(), region);
      return new Reply(reply.headers(), InputStream.nullInputStream(), Optional.of(refusal));
    } catch (IOException e) {
      throw unreached(e);
    }
  }

  /// Pauses after a body has broken off. After the last attempt it fails with UNAVAILABLE.
  void await(int attempt, IOException failure) {
    if (!retries.pauseAfter(attempt)) {
      throw unreached(failure);
    }
  }

  private MillraceException unreached(IOException failure) {
    String through = access.client().through();
    String remedy;
    if (failure instanceof SSLException) {
      remedy = "check that it speaks HTTPS, and name its certificate in AWS_CA_BUNDLE";
    } else if (through.isEmpty()) {
      remedy = "check the URL and that the server runs, and run the import again";
    } else {
      remedy = "check the URL and https_proxy, or name this server in no_proxy";
    }
    String reason = Text.printable(failure.getClass().getSimpleName() + " " + failure.getMessage());
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        "the connection to " + server + through + " fails (" + reason + "): " + remedy,
        failure);
  }

  private OutsideClient.Request signed(Request request) {
    String path = "/" + UriCoding.encodePath(request.path());
    String query = RequestSigner.query(request.query());
    Map<String, String> headers = new HashMap<>(request.headers());
    headers.putAll(
        access
            .signer()
            .sign(request.method(), server.getRawAuthority(), path, query, clock.currentMillis()));
    URI url = URI.create(server + path + (query.isEmpty() ? "" : "?" + query));
    return new OutsideClient.Request(request.method(), url, headers, Optional.empty());
  }
}
