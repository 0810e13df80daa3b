package dev.millrace.client.serve;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.client.OpenObject;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.ErrorJson;
import dev.millrace.http.ContentSandbox;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// Responds to one `GET` or `HEAD` with a version's content. The status is 200, or 206, 304 or 416
/// depending on the range and conditions (RFC 9110 sections 13 and 14). A failed precondition
/// throws PRECONDITION_FAILED. [OpenObject#writeTo] is called only if content is sent. Not
/// thread-safe.
///
/// A stored file is never treated as a page of this site: the browser saves it, or displays it if
/// [#inline] was called, and runs none of its scripts.
///
/// ```java
/// new VersionResponse(exchange).named("report.pdf").send(files, ref);
/// ```
public final class VersionResponse {
  private static final int PARTIAL_CONTENT = 206;
  private static final int NOT_MODIFIED = 304;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  /// Opens a version, as [Files#openChosen] does. It passes the version's size and other details to
  /// `choice`, which returns the range to open.
  @FunctionalInterface
  public interface Opener {
    OpenObject open(Function<ObjectInfo, ByteRange> choice);
  }

  private final Exchange exchange;
  private final ReadConditions conditions;
  private final Optional<ByteRange> requestedRange;
  private Optional<String> fileName = Optional.empty();
  private Optional<String> inlineType = Optional.empty();
  private Function<ObjectInfo, Map<String, String>> extraHeaders = _ -> Map.of();
  private BiPredicate<OpenObject, Map<String, String>> alternativeSender = (_, _) -> false;

  public VersionResponse(Exchange exchange) {
    this.exchange = exchange;
    this.conditions = ReadConditions.of(exchange);
    this.requestedRange = exchange.header("Range").flatMap(RangeHeader::parse);
  }

  /// Sets the name of the download. The default is the last part of the key.
  public VersionResponse named(String name) {
    fileName = Optional.of(name);
    return this;
  }

  /// Lets a browser display the file as this media type instead of saving it. The
  /// `Content-Security-Policy` header still keeps its scripts from running.
  public VersionResponse inline(String mediaType) {
    inlineType = Optional.of(mediaType);
    return this;
  }

  /// Adds header fields, or replaces the default ones.
  public VersionResponse withHeaders(Function<ObjectInfo, Map<String, String>> headers) {
    extraHeaders = headers;
    return this;
  }

  /// Sets an alternative way to send the content and its headers, such as writing directly to a
  /// local client's file. `other` is tried first, and returns whether it has responded.
  public VersionResponse via(BiPredicate<OpenObject, Map<String, String>> other) {
    alternativeSender = other;
    return this;
  }

  /// Whether the request has a condition.
  public boolean conditional() {
    return conditions.hasConditions();
  }

  /// The requested range, ignoring any conditions.
  public ByteRange range() {
    return requestedRange.orElse(ByteRange.whole());
  }

  public void send(Files files, ObjectRef ref) {
    send(choice -> files.openChosen(ref, choice));
  }

  public void send(Opener opener) {
    try (OpenObject object = opener.open(this::choose)) {
      ObjectInfo version = object.info();
      if (conditions.preconditionFails(version)) {
        throw new MillraceException(
            ErrorCode.PRECONDITION_FAILED,
            "%s: it has changed, and its etag is %s: read it again from its beginning"
                .formatted(Text.printable(name(version)), version.etag()));
      } else if (conditions.notModified(version)) {
        Map<String, String> headers = cacheHeaders(version);
        // Without this header, Jetty would send a length of 0, which RFC 9110 (8.6) forbids.
        headers.put("Content-Length", Long.toString(version.sizeBytes()));
        exchange.respond(new Response(NOT_MODIFIED, headers, new byte[0]));
      } else if (honoursRange(version) && !satisfiable(version)) {
        refuseRange(version);
      } else {
        sendBytes(object);
      }
    }
  }

  /// Chooses the range to open, once the version's size and ETag are known. If the requested range
  /// can't be satisfied, the whole version is opened, and `send` then responds with 416.
  private ByteRange choose(ObjectInfo version) {
    return honoursRange(version) && satisfiable(version) ? range() : ByteRange.whole();
  }

  /// Whether to honour the `Range` header. It is ignored for an empty version, and if an `If-Range`
  /// condition fails.
  private boolean honoursRange(ObjectInfo version) {
    return requestedRange.isPresent() && version.sizeBytes() > 0 && conditions.allowsRange(version);
  }

  private boolean satisfiable(ObjectInfo version) {
    return switch (range()) {
      case ByteRange.Between between -> between.first() < version.sizeBytes();
      case ByteRange.From from -> from.first() < version.sizeBytes();
      case ByteRange.Suffix suffix -> suffix.length() > 0;
    };
  }

  private void refuseRange(ObjectInfo version) {
    String message =
        "range: the object has " + version.sizeBytes() + " bytes: request a range within that size";
    exchange.respond(
        new Response(
            RANGE_NOT_SATISFIABLE,
            Map.of(
                "Content-Type", ApiNames.JSON, "Content-Range", "bytes */" + version.sizeBytes()),
            ErrorJson.error(ErrorCode.INVALID_RANGE, message).bytes()));
  }

  private void sendBytes(OpenObject object) {
    ObjectInfo version = object.info();
    ByteRange.Resolved part = object.part();
    String disposition = inlineType.isPresent() ? "inline" : "attachment";
    Map<String, String> headers = new HashMap<>();
    headers.put("Content-Type", inlineType.orElse("application/octet-stream"));
    headers.put("Content-Disposition", ContentDisposition.of(disposition, name(version)));
    headers.put("X-Content-Type-Options", "nosniff");
    headers.put("Content-Security-Policy", ContentSandbox.policy(inlineType.orElse("")));
    headers.put("Accept-Ranges", "bytes");
    headers.putAll(cacheHeaders(version));
    if (honoursRange(version)) {
      long last = part.offset() + part.length() - 1;
      headers.put(
          "Content-Range", "bytes " + part.offset() + "-" + last + "/" + version.sizeBytes());
    }
    if (!alternativeSender.test(object, headers)) {
      int status = honoursRange(version) ? PARTIAL_CONTENT : 200;
      exchange.respond(status, headers, OptionalLong.of(part.length()), object::writeTo);
    }
  }

  /// Returns the caching headers, plus those from [#withHeaders]. They make the browser revalidate
  /// its cached copy, because the key may have a new version or the permission may have been
  /// revoked.
  private Map<String, String> cacheHeaders(ObjectInfo version) {
    Map<String, String> headers = new HashMap<>();
    headers.put("ETag", '"' + version.etag() + '"');
    headers.put("Last-Modified", HttpDate.format(version.createdMillis()));
    headers.put("Cache-Control", "private, no-cache");
    headers.putAll(extraHeaders.apply(version));
    return headers;
  }

  private String name(ObjectInfo version) {
    String key = version.key().value();
    return fileName.orElseGet(() -> key.substring(key.lastIndexOf('/') + 1));
  }
}
