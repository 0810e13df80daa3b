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

/// Receives a body into a sink. When the connection breaks before the end, it asks for the rest. A
/// node that failed also breaks the connection. It gives the reason when it is asked for the rest,
/// and the caller gets this failure.
final class Download {
  /// The node is given up after this many broken connections without a byte between them.
  private static final int ATTEMPTS_WITHOUT_PROGRESS = 3;

  private final Dispatch nodes;
  private final OutputStream sink;
  private final byte[] block;
  private long received;

  Download(Dispatch nodes, OutputStream sink, int blockBytes) {
    this.nodes = nodes;
    this.sink = sink;
    this.block = new byte[blockBytes];
  }

  /// Receives an answer, and what is missing when it breaks.
  void run(HttpReply begun, LongFunction<Call> callFrom) {
    if (!copy(begun)) {
      run(callFrom);
    }
  }

  /// @param callFrom asks for all from that many bytes after the beginning
  void run(LongFunction<Call> callFrom) {
    nodes.attempt(() -> true, api -> runAt(api, callFrom));
  }

  /// @return the bytes received in all
  private long runAt(Api api, LongFunction<Call> callFrom) {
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
        throw api.broken(
            new IOException("the download keeps failing after " + received + " bytes"));
      }
    }
  }

  /// @return whether the answer was whole
  private boolean copy(HttpReply answer) {
    while (true) {
      int count;
      try {
        count = answer.body().read(block, 0, block.length);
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

  static void tell(FileSink sink, long bytes) {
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
