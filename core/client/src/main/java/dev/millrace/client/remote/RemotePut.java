package dev.millrace.client.remote;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.FileBody;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.S3Attributes;
import dev.millrace.client.SparseFiles;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.ObjectHeaders;
import dev.millrace.client.api.SharedFile;
import dev.millrace.client.api.TransferLine;
import dev.millrace.client.api.VersionJson;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.HttpConnection;
import dev.millrace.http.client.Target;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.Precondition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

/// Performs one upload to a node over HTTP, in one of three ways. The body is read in *blocks* of
/// 256 KiB, or in one smaller block if it is known to be short.
///
/// - A body that is shorter than one block is sent whole, with its length.
///
/// - A longer body is sent with chunked encoding, after the node responds with `100 Continue`. Its
///   expected length, if known, goes in a separate header for the node to check. If reading the
///   source fails, the connection is broken before the body ends, so that nothing is stored.
///
/// - If the node is on the same machine, a large local file is *shared*: only its path is sent, and
///   the node reads the file itself.
final class RemotePut {
  private static final int BLOCK_BYTES = (int) (256 * ByteUnits.KIB);
  private static final int MIN_BLOCK_BYTES = (int) (8 * ByteUnits.KIB);

  /// How many bytes are sent between checks for an early error response from the node.
  private static final long REFUSAL_CHECK_BYTES = 4 * ByteUnits.MIB;

  /// The minimum size at which a file is passed by path to a node on this machine, instead of being
  /// sent.
  static final long SHARED_BYTES = ByteUnits.MIB;

  private final PutRequest request;
  private final InputStream body;

  /// The buffer through which the body is sent. The body is a stream, so a failed upload can be
  /// retried only while this buffer still holds the first block, or if the body is a file that can
  /// be rewound.
  private final byte[] block;

  /// The length of the body's first block, or negative until it has been read.
  private int firstBlockBytes = -1;

  /// Whether the first block was overwritten by later ones.
  private boolean firstBlockOverwritten;

  RemotePut(PutRequest request, InputStream body) {
    this.request = request;
    this.body = body;
    // A block with one spare byte shows that the body has ended where it was expected to.
    long expectedBytes = request.expectedBytes().orElse(Long.MAX_VALUE);
    this.block = new byte[Math.clamp(expectedBytes, MIN_BLOCK_BYTES, BLOCK_BYTES - 1) + 1];
  }

  /// Prepares for another [#run] after a failure.
  ///
  /// @return false if part of the body has been consumed and can't be read again
  boolean rewind() {
    if (firstBlockOverwritten && body instanceof FileBody file && file.rewind()) {
      firstBlockOverwritten = false;
      firstBlockBytes = -1;
    }
    return !firstBlockOverwritten;
  }

  /// Makes one attempt at the upload, and returns the stored version.
  ObjectInfo run(ApiClient api) {
    if (!rewind()) {
      throw unreadable(
          new IOException("a gateway failed, and the input can't be read again to retry"));
    }
    Target target =
        RemoteFiles.object("objects", ObjectRef.current(request.bucket(), request.key()));
    Call call = call(request, target).with("Content-Type", "application/octet-stream");
    Call callWithAttributes = withFileAttributes(call, request.file());
    // Try to share a large local file. If that isn't possible, `shared` is empty, and the bytes are
    // sent below.
    if (body instanceof FileBody file && request.expectedBytes().orElse(0L) >= SHARED_BYTES) {
      Optional<ApiClient.Reply> shared =
          SharedFile.at(file.path())
              .flatMap(sharedFile ->
                  api.uploadByPath(
                      callWithAttributes.with(ApiNames.SHARED_FILE, sharedFile.field())));
      if (shared.isPresent()) {
        return follow(api, file, shared.get());
      }
    }
    if (firstBlockBytes < 0) {
      firstBlockBytes = fill();
    }
    call = withFileAttributes(call, attributesWithSparseness());
    if (firstBlockBytes < block.length) {
      JsonObject response = api.json(call, block, firstBlockBytes);
      request.progress().accept(firstBlockBytes);
      return VersionJson.object(response);
    }
    return VersionJson.object(api.upload(call, this::sendAll, ApiClient::readJson));
  }

  /// Returns the file's attributes, including whether it is sparse (has holes), which the node
  /// can't tell from the content. A hole reads as zeros, so if the whole file has been read and has
  /// no run of zeros, there is no need to ask the file system. For a longer file, which hasn't been
  /// read completely, the file system is always asked.
  private FileAttributes attributesWithSparseness() {
    FileAttributes file = request.file();
    if (!(body instanceof FileBody local) || file.equals(FileAttributes.NONE)) {
      return file;
    }
    boolean mayHaveHoles =
        firstBlockBytes == block.length || SparseFiles.anyZeroBlock(block, 0, firstBlockBytes);
    return file.withSparse(mayHaveHoles && SparseFiles.hasHoles(local.path()));
  }

  static Call withFileAttributes(Call call, FileAttributes file) {
    return file.equals(FileAttributes.NONE)
        ? call
        : call.with(ApiNames.FILE_ATTRIBUTES, ObjectHeaders.file(file));
  }

  /// Follows the node's progress as it reads a shared file. The node reports in lines: `Moved`
  /// while it is reading, `Read` at the end of the file, and `Done` once it has stored it.
  ///
  /// After `Read`, the node waits for confirmation. `file` checks that the node read all of the
  /// intended file, and throws if not. This client then confirms by ending the request body.
  private ObjectInfo follow(ApiClient api, FileBody file, ApiClient.Reply shared) {
    try (ApiClient.Reply reply = shared) {
      TransferLines lines = new TransferLines(reply.response().body());
      while (true) {
        switch (lines.next()) {
          case TransferLine.Moved moved -> {
            notifyBody(file::readElsewhere);
            request.progress().accept(moved.bytes());
          }
          case TransferLine.Read read -> {
            notifyBody(() -> file.endedElsewhere(read.bytes()));
            request.progress().accept(read.bytes());
            reply.endBody();
          }
          case TransferLine.Done done -> {
            lines.requireEnd();
            return done.version();
          }
          // This line is valid only in a download.
          case TransferLine.Unwritable _ -> throw new IOException("it wrote where it should read");
          case TransferLine.Failed failed -> throw failed.why();
        }
      }
    } catch (IOException e) {
      throw api.connectionFailure(e);
    }
  }

  /// A call that reports progress to a [FileBody].
  @FunctionalInterface
  private interface BodyCallback {
    void tell() throws IOException;
  }

  private void notifyBody(BodyCallback callback) {
    try {
      callback.tell();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /// Builds the method and headers of a put, without the file attributes.
  static Call call(PutRequest request, Target target) {
    Call call = Call.of("PUT", target);
    // `requireFull` fails the upload rather than store fewer copies than the bucket requires.
    if (request.requireFull()) {
      call = call.with(ApiNames.REQUIRE_FULL, "true");
    }
    if (!request.s3().equals(S3Attributes.NONE)) {
      call = call.with(ApiNames.S3_ATTRIBUTES, ObjectHeaders.s3(request.s3()));
    }
    if (!request.metadata().isEmpty()) {
      call = call.with(ApiNames.METADATA, ObjectHeaders.metadata(request.metadata()));
    }
    call =
        switch (request.precondition()) {
          case Precondition.None _ -> call;
          case Precondition.Absent _ -> call.with("If-None-Match", "*");
          case Precondition.Matches matches -> call.with("If-Match", '"' + matches.etag() + '"');
        };
    if (request.version().isPresent()) {
      call = call.with(ApiNames.VERSION, request.version().get().toString());
    }
    Optional<Long> expected = request.expectedBytes();
    if (expected.isPresent()) {
      call = call.with(ApiNames.EXPECTED_BYTES, expected.get().toString());
    }
    if (request.expectedMd5().isPresent()) {
      byte[] md5 = request.expectedMd5().get().toArray();
      call = call.with("Content-MD5", Base64.getEncoder().encodeToString(md5));
    }
    return call;
  }

  /// Sends the body in chunks, starting with the block that has already been read.
  ///
  /// @return false if it stopped early, because the node has already responded
  private boolean sendAll(HttpConnection connection) throws IOException {
    long sent = 0;
    long sentAtLastCheck = 0;
    for (int count = firstBlockBytes; count > 0; count = fill()) {
      if (sent - sentAtLastCheck >= REFUSAL_CHECK_BYTES) {
        sentAtLastCheck = sent;
        if (connection.isResponsePending()) {
          return false;
        }
      }
      connection.sendChunk(ByteBuffer.wrap(block, 0, count));
      firstBlockOverwritten = true;
      sent += count;
      request.progress().accept(sent);
    }
    connection.endChunks();
    return true;
  }

  /// Fills the block, or as much of it as the body has left.
  private int fill() {
    try {
      return body.readNBytes(block, 0, block.length);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private MillraceException unreadable(IOException e) {
    return new MillraceException(
        ErrorCode.IO_ERROR,
        "body of %s/%s: cannot be read: %s: nothing was stored"
            .formatted(request.bucket(), request.key(), e.getMessage()),
        e);
  }
}
