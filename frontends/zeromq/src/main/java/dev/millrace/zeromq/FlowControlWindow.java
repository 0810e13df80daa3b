package dev.millrace.zeromq;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.Text;
import dev.millrace.wire.message.Header;
import dev.millrace.wire.message.Message;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The flow-control window of one file transfer with a ZeroMQ client. A file is transferred in
/// pieces, each with a request and a response, and at most `credit` requests may be awaiting their
/// responses. Every client error is reported as an `IOException`. Not thread-safe.
final class FlowControlWindow {
  /// How long a thread waits before it checks whether its task was cancelled.
  static final long CHECK_MILLIS = 100;

  private final Connection connection;
  private final int credit;
  private final Runnable cancellationCheck;
  private final Deque<Future<Message>> responses = new ArrayDeque<>();

  /// @param cancellationCheck called periodically while waiting, and may throw to end the wait
  FlowControlWindow(Connection connection, int credit, Runnable cancellationCheck) {
    this.connection = connection;
    this.credit = credit;
    this.cancellationCheck = cancellationCheck;
  }

  boolean isFull() {
    return responses.size() == credit;
  }

  boolean isEmpty() {
    return responses.isEmpty();
  }

  void send(Message request) {
    Check.that(!isFull(), "a piece past the credit of %d", credit);
    responses.add(connection.sendRequest(request));
  }

  /// Waits for the response to the oldest request, and returns its body.
  Bytes awaitOldestResponse(Header expected) throws IOException {
    Message response = await(responses.remove());
    if (!response.header().equals(expected)) {
      throw new IOException("the client answered with " + response.header() + ", not " + expected);
    }
    return response.body();
  }

  private Message await(Future<Message> response) throws IOException {
    while (true) {
      try {
        return response.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        cancellationCheck.run();
      } catch (ExecutionException e) {
        throw new IOException(
            Text.printable(String.valueOf(response.exceptionNow().getMessage())), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while waiting for the client", e);
      }
    }
  }
}
