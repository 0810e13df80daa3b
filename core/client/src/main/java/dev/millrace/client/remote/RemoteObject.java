package dev.millrace.client.remote;

import dev.millrace.base.ByteUnits;
import dev.millrace.client.FileSink;
import dev.millrace.client.OpenObject;
import dev.millrace.client.Plans;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.ObjectHeaders;
import dev.millrace.client.api.PlanJson;
import dev.millrace.client.api.SharedFile;
import dev.millrace.client.api.TransferLine;
import dev.millrace.http.client.Call;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// One download of a file version over the HTTP API, which takes a single request unless the
/// connection breaks. The request goes to a *gateway*, which is a node that serves the API.
///
/// The response headers identify the version, and the content normally follows. A node on this
/// machine may instead wait for the client to send the path of a local file, and then write the
/// content to that file directly.
final class RemoteObject implements OpenObject {
  private static final int BLOCK_BYTES = (int) (256 * ByteUnits.KIB);

  /// An upper bound for sizes and offsets in requests. No object is this large, and the node
  /// accepts at most 18 digits.
  private static final long MAX_BYTES = 999_999_999_999_999_999L;

  private final NodeDispatcher nodes;
  private final ApiClient api;
  private final ApiClient.Reply reply;
  private final ObjectInfo info;
  private final ByteRange.Resolved part;

  /// @param nodes all gateways, used to fetch the remainder if `api` fails
  /// @param api the gateway to download from
  RemoteObject(NodeDispatcher nodes, ApiClient api, ObjectRef ref, ByteRange range) {
    // Let the node write directly to the local file only if there is no other gateway, because such
    // a download can't fail over.
    this(
        nodes,
        api,
        api.download(call(ref, range), /* offerLocalFile= */ !nodes.failsOver()),
        ref,
        range);
  }

  /// Implements [dev.millrace.client.Files#openPart], which opens one range of a larger download.
  /// The gateway keeps the version readable between the ranges, even if it is destroyed.
  static RemoteObject part(
      NodeDispatcher nodes, ApiClient api, ObjectRef version, ByteRange range) {
    return new RemoteObject(
        nodes, api, api.download(partCall(version, range), !nodes.failsOver()), version, range);
  }

  private RemoteObject(
      NodeDispatcher nodes, ApiClient api, ApiClient.Reply reply, ObjectRef ref, ByteRange range) {
    this.nodes = nodes;
    this.api = api;
    this.reply = reply;
    boolean headersParsed = false;
    try {
      this.info = ObjectHeaders.read(ref, reply.response().headers());
      this.part = range.resolve(info.sizeBytes());
      headersParsed = true;
    } finally {
      if (!headersParsed) {
        reply.close();
      }
    }
  }

  /// Implements [Plans#open]. The gateway responds either with the content, or with a JSON plan
  /// that lets the client read the chunks directly from the storage nodes.
  ///
  /// @param leastBytes the smallest download for which the client wants a plan
  static Plans.Opened openOrGetPlan(
      NodeDispatcher nodes, ApiClient api, ObjectRef ref, ByteRange range, long leastBytes) {
    Call call = call(ref, range);
    if (call.method().equals("GET")) {
      call = call.with(ApiNames.PLAN_FROM_BYTES, Long.toString(Math.min(leastBytes, MAX_BYTES)));
    }
    ApiClient.Reply reply = api.download(call, /* offerLocalFile= */ false);
    if (!ApiNames.JSON.equals(reply.response().headers().get("content-type"))) {
      return new Plans.Opened.Relayed(new RemoteObject(nodes, api, reply, ref, range));
    }
    try (reply) {
      return new Plans.Opened.Planned(PlanJson.readPlan(ApiClient.readJson(reply.response())));
    } catch (IOException e) {
      throw api.connectionFailure(e);
    }
  }

  private static Call call(ObjectRef ref, ByteRange range) {
    // A node rejects a range of the last 0 bytes, so request only the headers in that case.
    boolean isEmptyRange = range.equals(new ByteRange.Suffix(0));
    Call call = Call.of(isEmptyRange ? "HEAD" : "GET", RemoteFiles.object("objects", ref));
    return isEmptyRange || range.equals(ByteRange.whole()) ? call : call.with("Range", text(range));
  }

  private static Call partCall(ObjectRef version, ByteRange range) {
    return call(version, range).with(ApiNames.PART, "true");
  }

  private static String text(ByteRange range) {
    return switch (range) {
      case ByteRange.Between between ->
          "bytes=" + between.first() + "-" + Math.min(between.last(), MAX_BYTES);
      case ByteRange.From from -> "bytes=" + from.first() + "-";
      case ByteRange.Suffix suffix -> "bytes=-" + suffix.length();
    };
  }

  @Override
  public ObjectInfo info() {
    return info;
  }

  @Override
  public ByteRange.Resolved part() {
    return part;
  }

  @Override
  public void writeTo(OutputStream sink) {
    try {
      if (reply.awaitsTargetFile()) {
        reply.sendTargetFile(sharedFileOf(sink));
      }
      // If the node writes to the local file itself, the response has only progress lines.
      if (ApiNames.LINES.equals(reply.response().headers().get("content-type"))) {
        forwardProgress((FileSink) sink, new TransferLines(reply.response().body()));
        return;
      }
    } catch (IOException e) {
      throw api.connectionFailure(e);
    }
    // Copy the content from the response. If the connection breaks, request the rest of the same
    // version.
    long end = part.offset() + part.length();
    new Download(nodes, sink, BLOCK_BYTES)
        .run(
            reply.response(),
            position ->
                partCall(info.ref(), new ByteRange.Between(part.offset() + position, end - 1)));
  }

  /// Returns the local file that the node may write to directly. The result is empty if the sink
  /// isn't a file, or if the download is too small for that to be worthwhile.
  private Optional<SharedFile> sharedFileOf(OutputStream sink) {
    return sink instanceof FileSink file && part.length() >= RemotePut.SHARED_BYTES
        ? file.path().flatMap(SharedFile::at)
        : Optional.empty();
  }

  /// Passes progress on to the sink until the node has written all bytes.
  private void forwardProgress(FileSink sink, TransferLines lines) throws IOException {
    while (true) {
      switch (lines.next()) {
        case TransferLine.Moved moved -> Download.reportDirectWrite(sink, moved.bytes());
        case TransferLine.Done _ -> {
          lines.requireEnd();
          Download.reportDirectWrite(sink, part.length());
          return;
        }
        case TransferLine.Unwritable unwritable -> {
          IOException why = new IOException(unwritable.why());
          sink.failedElsewhere(why);
          throw Download.unwritable(why);
        }
        // `Read` belongs to uploads, so it is a protocol error here.
        case TransferLine.Read _ -> throw new IOException("it read from where it should write");
        case TransferLine.Failed failed -> throw failed.why();
      }
    }
  }

  @Override
  public void close() {
    reply.close();
  }
}
