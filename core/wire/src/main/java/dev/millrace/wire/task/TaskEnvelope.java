package dev.millrace.wire.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import dev.millrace.model.Program;
import dev.millrace.wire.message.Header;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.proto.TaskProto;
import java.util.function.Supplier;

/// Encodes and decodes the headers and bodies of the `worker_request` and `worker_status` messages
/// between cluster members. Decoding accepts either [Encoding], and fails with INVALID_ARGUMENT for
/// any invalid input.
public final class TaskEnvelope {
  private static final Header.WorkerRequest WITHOUT_JOB =
      new Header.WorkerRequest(new JobId(new Id128(0, 0)), 0, 0);

  /// The value of the `state` field in a `worker_status` header. It is always the same, because the
  /// body reports on each attempt.
  private static final int TAKEN = 0;

  private TaskEnvelope() {}

  /// Returns the header for a request.
  public static Header.WorkerRequest header(WorkerRequest request) {
    return request
        .job()
        .map(job -> new Header.WorkerRequest(job.job(), programBytes(job.program()), job.inputs()))
        .orElse(WITHOUT_JOB);
  }

  private static int programBytes(Program program) {
    String text =
        switch (program) {
          case Program.Instruction instruction -> instruction.name();
          case Program.Executable executable -> executable.command();
        };
    return text.getBytes(UTF_8).length;
  }

  /// Returns the header for the response to a request.
  public static Header.WorkerStatus responseHeader(WorkerRequest request) {
    return new Header.WorkerStatus(header(request).job(), TAKEN);
  }

  public static Bytes body(WorkerRequest request, Encoding encoding) {
    return encoding.write(RequestCodec.write(request));
  }

  public static Bytes body(WorkerStatus status, Encoding encoding) {
    return encoding.write(StatusCodec.write(status));
  }

  public static WorkerRequest request(Bytes body) {
    TaskProto.WorkerRequest message =
        Encoding.of(body).read(body, TaskProto.WorkerRequest.newBuilder()).build();
    return checked(() -> RequestCodec.read(message));
  }

  /// Decodes a request, and checks that its header matches its body.
  public static WorkerRequest request(Message message) {
    WorkerRequest request = request(message.body());
    require(header(request), message);
    return request;
  }

  public static WorkerStatus status(Bytes body) {
    TaskProto.WorkerStatus message =
        Encoding.of(body).read(body, TaskProto.WorkerStatus.newBuilder()).build();
    return checked(() -> StatusCodec.read(message));
  }

  /// Decodes a response, and checks that its header matches the request.
  public static WorkerStatus status(Message response, WorkerRequest request) {
    require(responseHeader(request), response);
    return status(response.body());
  }

  private static void require(Header expected, Message message) {
    if (!expected.equals(message.header())) {
      throw MillraceException.invalid(
          "message: its struct is %s, not %s: see docs/design/protocol.md"
              .formatted(message.header(), expected));
    }
  }

  /// Runs a decoder, and converts the various exceptions that constructors throw for invalid values
  /// to INVALID_ARGUMENT.
  private static <T> T checked(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (RuntimeException e) {
      throw MillraceException.invalid(
          "message: a field is wrong (" + e.getMessage() + "): see docs/design/protocol.md", e);
    }
  }
}
