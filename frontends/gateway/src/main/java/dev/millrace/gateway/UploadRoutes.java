package dev.millrace.gateway;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Uploads;
import dev.millrace.client.Uploads.NewUpload;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.operation.UploadOperations.Upload;
import dev.millrace.client.serve.HttpDate;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The routes for resumable uploads by the tus protocol, version 1.0.0 (tus.io).
///
/// A client creates an upload with `POST`, and sends the file's bytes with one or more `PATCH`
/// requests. After an interruption, it asks with `HEAD` how many bytes have arrived, and continues
/// from that offset. `HEAD` is served by the `GET` route.
final class UploadRoutes {
  private static final String UPLOADS = ApiNames.ROOT + "/uploads";
  private static final String VERSION = "1.0.0";
  private static final String BYTES_TYPE = "application/offset+octet-stream";
  private static final int CREATED = 201;
  private static final int NO_CONTENT = 204;
  private static final int PRECONDITION_FAILED = 412;
  private static final int UNSUPPORTED_MEDIA_TYPE = 415;

  private static final Map<String, String> CAPABILITY_HEADERS =
      Map.of(
          "Tus-Version",
          VERSION,
          "Tus-Extension",
          "creation,creation-with-upload,expiration,termination",
          "Tus-Max-Size",
          Long.toString(Uploads.MAX_BYTES));

  /// The headers that [#progress] can return. `ApiNames.VERSION` is the header with the ID of the
  /// stored file version, and is unrelated to the protocol version, [#VERSION].
  private static final List<String> PROGRESS_HEADERS =
      List.of("Upload-Offset", "Upload-Expires", ApiNames.VERSION);

  /// An optional header that keeps an upload from replacing a file that the user hasn't seen. Its
  /// value marks the moment when the user previewed the upload, as a sequence number of the catalog
  /// (the metadata database). If a different file has been stored under the key since then, the
  /// upload fails.
  private static final String CUTOFF = "Millrace-Cutoff";

  private static final String OFFSET_DESCRIPTION = "The position of the first byte of the body";

  private static final ResponseSchema STATE =
      ResponseSchema.of(200, "The headers describe the upload's state")
          .withHeaders(PROGRESS_HEADERS)
          .withHeaders(List.of("Upload-Length", "Upload-Metadata"));

  static final List<CustomRoute<UploadRoutes>> ROUTES =
      List.of(
          RouteSchema.of("upload-options", "OPTIONS /uploads", "Lists the supported tus features")
              .responds(
                  ResponseSchema.of(NO_CONTENT, "Done")
                      .withHeaders(CAPABILITY_HEADERS.keySet().stream().sorted().toList()))
              .handledBy(
                  (_, exchange, _) -> respond(exchange, empty(NO_CONTENT, CAPABILITY_HEADERS))),
          tus("create-upload", "POST /uploads", "Starts a resumable upload")
              .requiredHeader("Upload-Length", long.class, "The size of the file")
              .requiredHeader(
                  "Upload-Metadata", String.class, "bucket, key and mtime, as tus encodes them")
              .header(
                  CUTOFF,
                  long.class,
                  "Don't replace a file that was stored after this preview cutoff")
              .takes(Body.bytes(BYTES_TYPE))
              .responds(
                  ResponseSchema.of(CREATED, "Done")
                      .withHeaders(PROGRESS_HEADERS)
                      .withHeaders(List.of("Location")))
              .handledBy(withTusHandling((routes, exchange, _) -> routes.create(exchange))),
          tus("get-upload", "GET /uploads/{id}", "Returns the offset at which to resume an upload")
              .responds(STATE)
              .handledBy(withTusHandling((routes, _, id) -> routes.status(id))),
          tus("append-upload", "PATCH /uploads/{id}", "Appends data to an upload")
              .requiredHeader("Upload-Offset", long.class, OFFSET_DESCRIPTION)
              .takes(Body.bytes(BYTES_TYPE))
              .responds(ResponseSchema.of(NO_CONTENT, "Done").withHeaders(PROGRESS_HEADERS))
              .handledBy(withTusHandling(UploadRoutes::append)),
          tus("cancel-upload", "DELETE /uploads/{id}", "Aborts an upload and frees its data")
              .respondsNoContent()
              .handledBy(withTusHandling((routes, _, id) -> routes.cancel(id))),
          tus(
                  "override-upload-method",
                  "POST /uploads/{id}",
                  "Acts as PATCH, DELETE or HEAD, for clients that can't send those methods")
              .requiredHeader("X-HTTP-Method-Override", String.class, "PATCH, DELETE or HEAD")
              .header("Upload-Offset", long.class, OFFSET_DESCRIPTION)
              .takes(Body.bytes(BYTES_TYPE))
              .responds(STATE)
              .responds(ResponseSchema.of(NO_CONTENT, "Done").withHeaders(PROGRESS_HEADERS))
              .handledBy(withTusHandling(UploadRoutes::overridden)));

  /// The work of one route. `id` is the upload ID in the path, or empty if the path has none.
  private interface Action {
    Response run(UploadRoutes routes, Exchange exchange, String id);
  }

  private final Supplier<Uploads> uploads;

  UploadRoutes(Supplier<Uploads> uploads) {
    this.uploads = uploads;
  }

  /// Starts the description of a route that requires the header with the tus protocol version.
  private static RouteSchema tus(String name, String route, String summary) {
    return RouteSchema.of(name, route, summary)
        .requiredHeader("Tus-Resumable", String.class, VERSION);
  }

  /// Wraps an action to check the tus protocol version, and to add the tus headers to every
  /// response, including failures.
  private static CustomRoute.Handler<UploadRoutes> withTusHandling(Action action) {
    return (routes, exchange, path) -> {
      Response response;
      try {
        response =
            exchange.header("Tus-Resumable").equals(Optional.of(VERSION))
                ? action.run(routes, exchange, path.getOrDefault("id", ""))
                : wrongVersionResponse();
      } catch (MillraceException e) {
        response = Json.error(e);
      }
      respond(exchange, response);
    };
  }

  private Response create(Exchange exchange) {
    PutHeaders.refuseConditions(exchange, "If-Match", "If-None-Match", "If-Unmodified-Since");
    refuseExtensions(exchange);
    NewUpload request =
        UploadMetadata.read(
            exchange.header("Upload-Metadata").orElse(""),
            number(exchange, "Upload-Length"),
            exchange.header(CUTOFF).map(_ -> number(exchange, CUTOFF)));
    long bodyBytes = exchange.bodyBytes().orElse(0);
    if (bodyBytes > 0 && !hasUploadContentType(exchange)) {
      return wrongContentTypeResponse();
    }
    if (bodyBytes > request.lengthBytes()) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "request body: it is longer than Upload-Length: correct one of them");
    }
    Upload upload = uploads.get().create(request);
    // The body may already contain the file's first bytes. If storing them fails, the upload still
    // exists, so the error response includes its location too.
    Map<String, String> location = Map.of("Location", UPLOADS + "/" + upload.id());
    try {
      if (hasUploadContentType(exchange)) {
        upload = store(exchange, upload.id(), /* offsetBytes= */ 0);
      }
      return with(empty(CREATED, progress(upload)), location);
    } catch (MillraceException e) {
      return with(Json.error(e), location);
    }
  }

  private Response status(String id) {
    Upload upload = uploads.get().status(id);
    return with(
        empty(200, progress(upload)),
        Map.of(
            "Upload-Length", Long.toString(upload.lengthBytes()),
            "Upload-Metadata", upload.metadata()));
  }

  private Response append(Exchange exchange, String id) {
    refuseExtensions(exchange);
    return hasUploadContentType(exchange)
        ? empty(NO_CONTENT, progress(store(exchange, id, number(exchange, "Upload-Offset"))))
        : wrongContentTypeResponse();
  }

  /// Appends the request body to an upload, and returns the upload's new state.
  private Upload store(Exchange exchange, String id, long offsetBytes) {
    // Convert the body's length, which may be unknown, from an OptionalLong to an Optional.
    Optional<Long> bodyBytes = exchange.bodyBytes().stream().boxed().findAny();
    return uploads.get().append(id, offsetBytes, bodyBytes, exchange.body());
  }

  private Response cancel(String id) {
    uploads.get().cancel(id);
    return empty(NO_CONTENT, Map.of());
  }

  /// Serves clients that can't send `PATCH` or `DELETE`.
  private Response overridden(Exchange exchange, String id) {
    String method = exchange.header("X-HTTP-Method-Override").orElse("");
    return switch (method) {
      case "PATCH" -> append(exchange, id);
      case "DELETE" -> cancel(id);
      case "HEAD" -> status(id);
      default -> throw invalid("X-HTTP-Method-Override", method, "send PATCH, DELETE or HEAD");
    };
  }

  /// Returns the headers that describe an upload's progress. An unfinished upload reports when it
  /// expires. A finished one reports the ID of the stored file version, which equals the upload ID.
  private static Map<String, String> progress(Upload upload) {
    String offset = Long.toString(upload.offsetBytes());
    return upload.finished()
        ? Map.of("Upload-Offset", offset, ApiNames.VERSION, upload.id())
        : Map.of(
            "Upload-Offset", offset, "Upload-Expires", HttpDate.format(upload.expiresMillis()));
  }

  private static boolean hasUploadContentType(Exchange exchange) {
    return exchange.header("Content-Type").filter(BYTES_TYPE::equalsIgnoreCase).isPresent();
  }

  /// Rejects the headers of unsupported extensions, so that a client can't assume they were
  /// honored.
  private static void refuseExtensions(Exchange exchange) {
    for (String name :
        List.of("Upload-Defer-Length", "Upload-Concat", "Upload-Checksum", "Content-MD5")) {
      Optional<String> value = exchange.header(name);
      if (value.isPresent()) {
        throw invalid(name, value.get(), "omit this header");
      }
    }
  }

  private static long number(Exchange exchange, String name) {
    String value = exchange.header(name).orElse("");
    if (!value.matches("\\d{1,18}")) {
      throw invalid(name, value, "send a number of bytes");
    }
    return Long.parseLong(value);
  }

  private static MillraceException invalid(String name, String value, String remedy) {
    return MillraceException.invalid(
        "header "
            + name
            + (value.isEmpty() ? ": it is missing" : ": '" + Text.printable(value) + "' is refused")
            + ": "
            + remedy);
  }

  private static Response wrongVersionResponse() {
    String message = "header Tus-Resumable: missing, or another version: send " + VERSION;
    return with(
        Json.error(PRECONDITION_FAILED, ErrorCode.PRECONDITION_FAILED, message),
        CAPABILITY_HEADERS);
  }

  private static Response wrongContentTypeResponse() {
    String message = "header Content-Type: not that of an upload: send " + BYTES_TYPE;
    return Json.error(UNSUPPORTED_MEDIA_TYPE, ErrorCode.INVALID_ARGUMENT, message);
  }

  private static Response empty(int status, Map<String, String> headers) {
    return new Response(status, headers, new byte[0]);
  }

  private static Response with(Response response, Map<String, String> more) {
    Map<String, String> headers = new HashMap<>(response.headers());
    headers.putAll(more);
    return new Response(response.status(), headers, response.body());
  }

  private static void respond(Exchange exchange, Response response) {
    exchange.respond(with(response, Map.of("Tus-Resumable", VERSION, "Cache-Control", "no-store")));
  }
}
