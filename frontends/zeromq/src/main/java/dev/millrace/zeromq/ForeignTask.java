package dev.millrace.zeromq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.model.VersionId;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.wire.message.Header;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.task.Encoding;
import dev.millrace.wire.zeromq.ClientCodec;
import dev.millrace.wire.zeromq.ClientRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One attempt to run a task on a foreign worker, which is an external program connected to this
/// gateway over ZeroMQ. Only the task's own thread may use the task's input and output, so the
/// threads that receive the worker's requests hand them to that thread, which runs [#serve].
/// Thread-safe.
///
/// The worker drives the attempt. It downloads the task's inputs with `Input` requests, uploads its
/// result with `Output` requests, and sends `Running` as a heartbeat. It ends with `Finished` or
/// `Failed`.
final class ForeignTask {
  private record Request(
      ClientRequest.OfAttempt clientRequest,
      Encoding encoding,
      CompletableFuture<Message> response) {}

  private final ClientRequest.Attempt attempt;
  private final String program;
  private final Map<String, String> options;
  private final Connection connection;
  private final PieceInput input;

  /// The task's inputs, each a byte range of one file. The worker requests them by index.
  private final List<Segment> segments;

  private final OutputStream output;
  private final TaskContext context;

  /// The number of output bytes received so far. Only the task's thread uses this field.
  private long outputBytes;

  /// The worker's latest request. A connection has only one request in progress at a time.
  @GuardedBy("this")
  private @Nullable Request request;

  @GuardedBy("this")
  private boolean ended;

  ForeignTask(
      ClientRequest.Attempt attempt,
      String program,
      Map<String, String> options,
      Connection connection,
      PieceInput input,
      OutputStream output,
      TaskContext context) {
    this.attempt = attempt;
    this.program = program;
    this.options = options;
    this.connection = connection;
    this.input = input;
    this.segments = input.segments();
    this.output = output;
    this.context = context;
  }

  static MillraceException notInFlight(ClientRequest.Attempt attempt) {
    return new MillraceException(
        ErrorCode.CANCELLED,
        "attempt %s of job %s: it is not in progress at this worker: ask for the next task"
            .formatted(attempt.number(), attempt.job()));
  }

  /// Returns the message that assigns this task to the worker.
  Message order(Encoding encoding) {
    return ClientCodec.order(encoding, attempt, program, options, segments.size());
  }

  /// Passes a request to the task's thread, and waits for the response.
  ///
  /// @throws MillraceException `CANCELLED` if the request is for another attempt, or if this
  ///   attempt has ended or ends with this request; `INVALID_RANGE` for an unknown input
  Message handle(ClientRequest.OfAttempt clientRequest, Encoding encoding) {
    Request next = new Request(clientRequest, encoding, new CompletableFuture<>());
    post(next);
    try {
      return next.response().join();
    } catch (CompletionException e) {
      throw new MillraceException(
          ErrorCode.CANCELLED, String.valueOf(next.response().exceptionNow().getMessage()), e);
    }
  }

  private synchronized void post(Request next) {
    if (ended || !next.clientRequest().attempt().equals(attempt)) {
      throw notInFlight(next.clientRequest().attempt());
    } else if (next.clientRequest() instanceof ClientRequest.Input inputRequest
        && inputRequest.index() >= segments.size()) {
      throw new MillraceException(
          ErrorCode.INVALID_RANGE,
          "input "
              + inputRequest.index()
              + ": the task has "
              + segments.size()
              + ": count them from 0");
    }
    request = next;
    notifyAll();
  }

  /// Ends the attempt, and rejects the pending request and all later ones.
  synchronized void end() {
    ended = true;
    if (request != null) {
      request.response().completeExceptionally(notInFlight(attempt));
    }
    notifyAll();
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  /// Handles the worker's requests until it has finished. If the worker has disconnected, this
  /// waits until the task is cancelled, so that the balancer (job scheduler) sees a lost worker
  /// instead of a failed task.
  ///
  /// @throws MillraceException `PROGRAM_FAILED`, `UNAVAILABLE` if the worker abandoned the task, or
  ///   any error from the input or output
  void serve() {
    while (true) {
      // This throws if the task has been cancelled.
      context.check();
      Request next = awaitRequest();
      if (next == null) {
        continue;
      }
      try {
        next.response().complete(execute(next));
      } catch (MillraceException e) {
        next.response().completeExceptionally(e);
        throw e;
      }
      if (next.clientRequest() instanceof ClientRequest.Finished) {
        return;
      } else if (next.clientRequest() instanceof ClientRequest.Failed(_, String message)) {
        byte[] text = message.getBytes(UTF_8);
        context.log(text, 0, text.length);
        throw failed(Text.printable(message));
      }
    }
  }

  /// Waits a moment for the worker's next request, and returns null when none has come.
  private synchronized @Nullable Request awaitRequest() {
    if (!ended && pendingRequest() == null) {
      Waits.uninterrupted(
          () -> TimeUnit.MILLISECONDS.timedWait(this, FlowControlWindow.CHECK_MILLIS));
    }
    // While `serve` is running, `end` is called only when the worker asks for a new task.
    if (ended) {
      throw abandonedError("it asked for another task", /* cause= */ null);
    }
    return pendingRequest();
  }

  @GuardedBy("this")
  private @Nullable Request pendingRequest() {
    return request == null || request.response().isDone() ? null : request;
  }

  private Message execute(Request next) {
    try {
      return switch (next.clientRequest()) {
        case ClientRequest.Input inputRequest -> sendInput(inputRequest, next.encoding());
        case ClientRequest.Output offered -> receiveOutput(offered, next.encoding());
        case ClientRequest.Finished(_, long claimedBytes) when claimedBytes != outputBytes ->
            throw failed("it sent " + outputBytes + " bytes, and reported " + claimedBytes);
        case ClientRequest.Running _, ClientRequest.Finished _, ClientRequest.Failed _ ->
            Message.DONE;
      };
    } catch (IOException e) {
      throw abandonedError(String.valueOf(e.getMessage()), e);
    }
  }

  private Message sendInput(ClientRequest.Input inputRequest, Encoding encoding)
      throws IOException {
    Segment segment = segments.get((int) inputRequest.index());
    var pieces = new PieceSender(window(inputRequest.credit()), header(segment.lengthBytes()));
    byte[] buffer = context.buffer();
    for (long position = 0; position < segment.lengthBytes(); ) {
      int count = input.read(segment, position, buffer, 0, buffer.length);
      pieces.write(buffer, 0, count);
      position += count;
    }
    pieces.finish();
    return ClientCodec.partReceipt(
        encoding, segment.label(), segment.offset(), segment.lengthBytes());
  }

  private Message receiveOutput(ClientRequest.Output offered, Encoding encoding)
      throws IOException {
    outputBytes +=
        new PieceReceiver(window(offered.credit()), header(offered.lengthBytes()))
            .transferTo(output);
    return ClientCodec.partReceipt(encoding, /* label= */ "", /* offset= */ 0, outputBytes);
  }

  /// Returns the flow control for one transfer. Data is transferred in pieces, and `credit` is the
  /// number of pieces that the worker allows to be in flight at once.
  private FlowControlWindow window(int credit) {
    return new FlowControlWindow(connection, credit, context::check);
  }

  /// Returns the header for the messages of a transfer. The header needs a file id, and a task's
  /// inputs and output use the job's id for that.
  private Header.FileResponse header(long lengthBytes) {
    return new Header.FileResponse(new VersionId(attempt.job().value()), lengthBytes);
  }

  private MillraceException failed(String why) {
    return new MillraceException(
        ErrorCode.PROGRAM_FAILED,
        program + ": its foreign worker failed (" + why + "): check the worker and the input");
  }

  private MillraceException abandonedError(String why, @Nullable Throwable cause) {
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        program + ": its foreign worker broke off (" + why + "): check the worker",
        cause);
  }
}
