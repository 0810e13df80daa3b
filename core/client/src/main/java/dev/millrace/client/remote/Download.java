package dev.millrace.client.remote;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.FileSink;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.HttpReply;
import dev.millrace.http.client.HttpReply.TruncatedReply;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongFunction;

/// Copies a response body to a sink, and requests the remainder if the connection breaks. A node
/// that fails in the middle of a response also breaks the connection. The node then reports its
/// error in response to the request for the remainder, and that error is passed to the caller.
final class Download {
  /// The download gives up on a node after this many consecutive broken connections with no
  /// progress.
  private static final int ATTEMPTS_WITHOUT_PROGRESS = 3;

  private final NodeDispatcher nodes;
  private final OutputStream sink;
  private final byte[] block;
  private long received;

  Download(NodeDispatcher nodes, OutputStream sink, int blockBytes) {
    this.nodes = nodes;
    this.sink = sink;
    this.block = new byte[blockBytes];
  }

  /// Copies a response that has already started, and requests the remainder if it breaks off.
  void run(HttpReply begun, LongFunction<Call> callFrom) {
    if (!copy(begun)) {
      run(callFrom);
    }
  }

  /// @param callFrom builds the request for everything from the given offset on
  void run(LongFunction<Call> callFrom) {
    nodes.attempt(() -> true, api -> runAt(api, callFrom));
  }

  /// Downloads the remaining bytes from one node, resuming after broken connections.
  ///
  /// @return the total number of bytes received
  private long runAt(ApiClient api, LongFunction<Call> callFrom) {
    int withoutProgress = 0;
    while (true) {
      long before = received;
      try {
        if (api.call(callFrom.apply(received), this::copy)) {
          return received;
        }
      } catch (MillraceException e) {
        boolean brokeAgain =
            e.code() == ErrorCode.UNAVAILABLE && e.getCause() instanceof TruncatedReply;
        if (!brokeAgain) {
          throw e;
        }
      }
      withoutProgress = received > before ? 0 : withoutProgress + 1;
      if (withoutProgress >= ATTEMPTS_WITHOUT_PROGRESS) {
        throw api.connectionFailure(
            new IOException("the download keeps failing after " + received + " bytes"));
      }
    }
  }

  /// @return whether the response was received completely
  private boolean copy(HttpReply response) {
    while (true) {
      int count;
      try {
        count = response.body().read(block, 0, block.length);
      } catch (IOException e) {
        return false;
      }
      if (count < 0) {
        return true;
      }
      try {
        sink.write(block, 0, count);
      } catch (IOException e) {
        throw unwritable(e);
      }
      received += count;
    }
  }

  /// Informs the sink that a node on this machine is writing directly into the sink's file, and has
  /// written a total of `bytes` so far.
  static void reportDirectWrite(FileSink sink, long bytes) {
    try {
      sink.writtenElsewhere(bytes);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  static MillraceException unwritable(IOException e) {
    return new MillraceException(
        ErrorCode.IO_ERROR,
        "output: cannot be written: "
            + e.getMessage()
            + ": free up space or choose another location",
        e);
  }
}
