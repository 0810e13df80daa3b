package dev.millrace.wire.catalog;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadBarrier;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.wire.Crc;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.CatalogCall;
import dev.millrace.wire.proto.Command;
import dev.millrace.wire.proto.Execute;
import dev.millrace.wire.proto.ReadPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Supplier;

/// Converts calls of the catalog and their answers to bytes, and back.
///
/// ```
/// 0        4
/// ├────────┼──────────────────────────────┐
/// │ CRC32C │ CatalogCall or Answer        │   catalog_call.proto
/// └────────┴──────────────────────────────┘
/// ```
///
/// The CRC (little-endian) covers all bytes after it. Many fields of a message are optional, so a
/// damaged or shortened call could otherwise be executed as a different one. The CRC does not
/// protect against forged calls.
///
/// Reading arbitrary bytes throws only a [MillraceException], and allocates memory in proportion to
/// their length.
public final class CallCodec {
  /// The largest size of a call: the largest command and the fields around it.
  public static final int CALL_BYTES = (int) (16 * ByteUnits.MIB + 64 * ByteUnits.KIB);

  /// The largest size of an answer. The largest answers have a single entry. This is a job with its
  /// inputs, which came with one command, or a job's answer with its parts, which came with two.
  public static final int ANSWER_BYTES = 2 * CALL_BYTES;

  static final int CRC_BYTES = Integer.BYTES;

  private CallCodec() {}

  /// A request to the catalog.
  public sealed interface Call {
    /// A command to execute once for its id.
    record Execution(CommandId id, CatalogCommand<?> command) implements Call {}

    /// A query to answer.
    record Question(CatalogQuery<?> query) implements Call {}
  }

  /// The bytes of a call with a command.
  ///
  /// @throws MillraceException TOO_LARGE
  public static byte[] call(CommandId id, CatalogCommand<?> command) {
    return bytes(
        "a command",
        CatalogCall.newBuilder()
            .setExecute(Execute.newBuilder().setCommand(CommandCodec.write(id, command)))
            .build(),
        CALL_BYTES);
  }

  /// The bytes of a call with a query.
  ///
  /// @throws MillraceException TOO_LARGE
  public static byte[] call(CatalogQuery<?> query) {
    return call(query, new ReadBarrier());
  }

  /// The bytes of a call with a query that may reuse a barrier.
  public static byte[] call(CatalogQuery<?> query, ReadBarrier barrier) {
    CatalogCall.Builder call = CatalogCall.newBuilder().setQuery(QueryCodec.write(query));
    write(barrier).ifPresent(call::setBarrier);
    return bytes("a query", call.build(), CALL_BYTES);
  }

  /// Reads a call.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when the bytes are not a call, HOME_VERSION when
  ///   only a newer version knows the call
  public static Call readCall(byte[] bytes) {
    return readCall(bytes, new ReadBarrier());
  }

  /// Reads a call, and sets `barrier` to the one that the call may reuse.
  public static Call readCall(byte[] bytes, ReadBarrier barrier) {
    return reading(
        "a call",
        ErrorCode.INVALID_ARGUMENT,
        () -> {
          CatalogCall message = parse(bytes, CALL_BYTES, CatalogCall.parser());
          barrier.set(message.hasBarrier() ? read(message.getBarrier()) : Optional.empty());
          return switch (message.getKindCase()) {
            case EXECUTE -> {
              Command command = message.getExecute().getCommand();
              yield new Call.Execution(
                  CommandCodec.id(command)
                      .orElseThrow(() -> ValueCodec.corrupt("a command without an id", null)),
                  CommandCodec.read(command));
            }
            case QUERY -> new Call.Question(QueryCodec.read(message.getQuery()));
            case KIND_NOT_SET -> throw ValueCodec.newer("a call");
          };
        });
  }

  /// The bytes of the answer to a command that returned `result`.
  ///
  /// @throws MillraceException TOO_LARGE
  public static <R> byte[] answer(CatalogCommand<R> command, R result) {
    return bytes("an answer", AnswerCodec.write(command, result), ANSWER_BYTES);
  }

  /// The bytes of the answer to a query.
  ///
  /// @throws MillraceException TOO_LARGE
  public static <R> byte[] answer(CatalogQuery<R> query, R result) {
    return answer(query, result, new ReadBarrier());
  }

  /// The bytes of the answer to a query, with the barrier that the query has passed.
  public static <R> byte[] answer(CatalogQuery<R> query, R result, ReadBarrier barrier) {
    return bytes("an answer", with(AnswerCodec.write(query, result), barrier), ANSWER_BYTES);
  }

  /// The bytes of the answer to a call that failed.
  public static byte[] answer(MillraceException failure) {
    return answer(failure, new ReadBarrier());
  }

  /// The bytes of the answer to a call that failed, with the barrier that it has passed.
  public static byte[] answer(MillraceException failure, ReadBarrier barrier) {
    return bytes("a failure", with(AnswerCodec.write(failure), barrier), ANSWER_BYTES);
  }

  /// Leaves the barrier out if the answer has no room for it.
  private static Answer with(Answer answer, ReadBarrier barrier) {
    return write(barrier)
        .map(point -> answer.toBuilder().setBarrier(point).build())
        .filter(larger -> larger.getSerializedSize() <= ANSWER_BYTES - CRC_BYTES)
        .orElse(answer);
  }

  private static Optional<ReadPoint> write(ReadBarrier barrier) {
    return barrier
        .point()
        .map(it -> ReadPoint.newBuilder().setReplica(it.replica()).setIndex(it.index()).build());
  }

  private static Optional<ReadBarrier.Point> read(ReadPoint point) {
    return Optional.of(new ReadBarrier.Point(point.getReplica(), point.getIndex()));
  }

  /// Reads the result of a command.
  ///
  /// @throws MillraceException the command's own failure; TIMEOUT when this version can't read an
  ///   answer from the bytes, since the command may have been executed
  public static <R> R readAnswer(CatalogCommand<R> command, byte[] bytes) {
    Answer answer = readAnswer(ErrorCode.TIMEOUT, bytes, new ReadBarrier());
    return reading("an answer", ErrorCode.TIMEOUT, () -> AnswerCodec.read(command, answer));
  }

  /// Reads the result of a query.
  ///
  /// @throws MillraceException the query's own failure; IO_ERROR when the bytes are not an answer
  ///   to it, HOME_VERSION when only a newer version knows the answer
  public static <R> R readAnswer(CatalogQuery<R> query, byte[] bytes) {
    return readAnswer(query, bytes, new ReadBarrier());
  }

  /// Reads the result of a query. Sets `barrier` to the one in the answer, also if the query
  /// failed.
  public static <R> R readAnswer(CatalogQuery<R> query, byte[] bytes, ReadBarrier barrier) {
    Answer answer = readAnswer(ErrorCode.IO_ERROR, bytes, barrier);
    return reading("an answer", ErrorCode.IO_ERROR, () -> AnswerCodec.read(query, answer));
  }

  /// Reads an answer, and throws if it is a failure.
  ///
  /// @param unreadable the code when the bytes can't be read
  private static Answer readAnswer(ErrorCode unreadable, byte[] bytes, ReadBarrier barrier) {
    Answer answer =
        reading("an answer", unreadable, () -> parse(bytes, ANSWER_BYTES, Answer.parser()));
    barrier.set(answer.hasBarrier() ? read(answer.getBarrier()) : Optional.empty());
    if (answer.hasFailure()) {
      throw AnswerCodec.failure(answer.getFailure());
    }
    return answer;
  }

  private static byte[] bytes(String what, MessageLite message, int limit) {
    int size = message.getSerializedSize();
    if (size > limit - CRC_BYTES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "catalog: %s of %s bytes is larger than the limit of %s bytes: split it up"
              .formatted(what, size, limit));
    }
    byte[] bytes = new byte[CRC_BYTES + size];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, CRC_BYTES, size);
      message.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(Crc.of(bytes, CRC_BYTES, size));
    return bytes;
  }

  private static <M> M parse(byte[] bytes, int limit, com.google.protobuf.Parser<M> parser) {
    if (bytes.length < CRC_BYTES || bytes.length > limit) {
      throw ValueCodec.corrupt(bytes.length + " bytes, not " + CRC_BYTES + " to " + limit, null);
    }
    int size = bytes.length - CRC_BYTES;
    int written = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (Crc.of(bytes, CRC_BYTES, size) != written) {
      throw ValueCodec.corrupt("the checksum of " + size + " bytes is wrong", null);
    }
    try {
      return parser.parseFrom(bytes, CRC_BYTES, size);
    } catch (InvalidProtocolBufferException e) {
      throw ValueCodec.corrupt("the bytes are not a valid message", e);
    }
  }

  /// Runs `reader`. Every failure gets this code, except HOME_VERSION, which only TIMEOUT replaces:
  /// a command may have been executed although its answer is too new.
  private static <T> T reading(String what, ErrorCode code, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (MillraceException e) {
      throw e.code() == ErrorCode.HOME_VERSION && code != ErrorCode.TIMEOUT
          ? e
          : unreadable(what, code, e);
    } catch (RuntimeException e) {
      // The types of the model treat wrong values as bugs of this process. Here another process
      // sent them.
      throw unreadable(what, code, e);
    }
  }

  private static MillraceException unreadable(String what, ErrorCode code, RuntimeException why) {
    return new MillraceException(
        code,
        "catalog: %s of another node can't be read (%s): check that both run the same version of Millrace"
            .formatted(what, why.getMessage()),
        why);
  }
}
