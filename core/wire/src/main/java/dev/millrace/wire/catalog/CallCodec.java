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

/// Converts calls to the catalog (the metadata database) and their responses to and from bytes. A
/// call is either a command, which changes the catalog, or a query.
///
/// ```
/// 0        4
/// ├────────┼──────────────────────────────┐
/// │ CRC32C │ CatalogCall or Answer        │   catalog_call.proto
/// └────────┴──────────────────────────────┘
/// ```
///
/// The CRC (little-endian) covers all bytes after it. Many message fields are optional, so a
/// damaged or truncated call could otherwise be executed as a different call. The CRC does not
/// protect against forgery.
///
/// Decoding arbitrary bytes throws only a [MillraceException], and allocates memory in proportion
/// to their length.
public final class CallCodec {
  /// The largest size of a call: the largest command and the fields around it.
  public static final int CALL_BYTES = (int) (16 * ByteUnits.MIB + 64 * ByteUnits.KIB);

  /// The maximum size of a response, which must fit the largest single item in the catalog. That is
  /// a job's result together with its parts. Two commands store those, so it can be twice as large
  /// as a call. A job with its inputs is stored by just one command.
  public static final int RESPONSE_BYTES = 2 * CALL_BYTES;

  static final int CRC_BYTES = Integer.BYTES;

  private CallCodec() {}

  /// A request to the catalog.
  public sealed interface Call {
    /// A command, with an id that ensures that it is executed only once even if it is sent again.
    record Execution(CommandId id, CatalogCommand<?> command) implements Call {}

    /// A read-only query.
    record Read(CatalogQuery<?> query) implements Call {}
  }

  /// The bytes of a call with a command.
  ///
  /// @throws MillraceException TOO_LARGE
  public static byte[] encodeCall(CommandId id, CatalogCommand<?> command) {
    return encodeWithCrc(
        "a command",
        CatalogCall.newBuilder()
            .setExecute(Execute.newBuilder().setCommand(CommandCodec.write(id, command)))
            .build(),
        CALL_BYTES);
  }

  /// The bytes of a call with a query.
  ///
  /// @throws MillraceException TOO_LARGE
  public static byte[] encodeCall(CatalogQuery<?> query) {
    return encodeCall(query, new ReadBarrier());
  }

  /// Encodes a query, together with the outcome of an earlier read barrier, if `barrier` holds one.
  ///
  /// Before a replica of the catalog serves a query, it asks a quorum which log entry it must have
  /// applied, and waits for that entry. This *read barrier* prevents stale reads. Its *outcome* is
  /// the replica's id and that entry's index. The response contains the outcome, and the client
  /// sends it with its next query, so that the same replica can skip the wait.
  ///
  /// A `ReadBarrier` is a mutable holder for an outcome. The overloads without one use an empty
  /// holder.
  public static byte[] encodeCall(CatalogQuery<?> query, ReadBarrier barrier) {
    CatalogCall.Builder call = CatalogCall.newBuilder().setQuery(QueryCodec.write(query));
    write(barrier).ifPresent(call::setBarrier);
    return encodeWithCrc("a query", call.build(), CALL_BYTES);
  }

  /// Decodes a call.
  ///
  /// @throws MillraceException INVALID_ARGUMENT if the bytes are not a call; HOME_VERSION, the
  ///   error code for data from a newer release, if this release doesn't know the call
  public static Call readCall(byte[] bytes) {
    return readCall(bytes, new ReadBarrier());
  }

  /// Decodes a call. The read barrier outcome that the call contains is stored in `barrier`, which
  /// is cleared if there is none.
  public static Call readCall(byte[] bytes, ReadBarrier barrier) {
    return decodeOrFail(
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
            case QUERY -> new Call.Read(QueryCodec.read(message.getQuery()));
            case KIND_NOT_SET -> throw ValueCodec.newerReleaseError("a call");
          };
        });
  }

  /// Encodes the response to a command that returned `result`.
  ///
  /// @throws MillraceException TOO_LARGE
  public static <R> byte[] encodeResponse(CatalogCommand<R> command, R result) {
    return encodeWithCrc("an answer", ResultCodec.write(command, result), RESPONSE_BYTES);
  }

  /// Encodes the response to a query.
  ///
  /// @throws MillraceException TOO_LARGE
  public static <R> byte[] encodeResponse(CatalogQuery<R> query, R result) {
    return encodeResponse(query, result, new ReadBarrier());
  }

  /// Encodes the response to a query, including the outcome of the query's read barrier.
  public static <R> byte[] encodeResponse(CatalogQuery<R> query, R result, ReadBarrier barrier) {
    return encodeWithCrc(
        "an answer", withBarrier(ResultCodec.write(query, result), barrier), RESPONSE_BYTES);
  }

  /// Encodes the response to a failed call.
  public static byte[] encodeResponse(MillraceException failure) {
    return encodeResponse(failure, new ReadBarrier());
  }

  /// Encodes the response to a failed call, including the outcome of its read barrier, if it got
  /// that far.
  public static byte[] encodeResponse(MillraceException failure, ReadBarrier barrier) {
    return encodeWithCrc(
        "a failure", withBarrier(ResultCodec.write(failure), barrier), RESPONSE_BYTES);
  }

  /// Adds the read barrier's outcome to a response, unless that would exceed the size limit.
  private static Answer withBarrier(Answer answer, ReadBarrier barrier) {
    return write(barrier)
        .map(point -> answer.toBuilder().setBarrier(point).build())
        .filter(larger -> larger.getSerializedSize() <= RESPONSE_BYTES - CRC_BYTES)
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

  /// Decodes a command's result.
  ///
  /// @throws MillraceException the command's own failure, or TIMEOUT if this release can't decode
  ///   the response, because the command may still have been executed
  public static <R> R readResponse(CatalogCommand<R> command, byte[] bytes) {
    Answer answer = readResponse(ErrorCode.TIMEOUT, bytes, new ReadBarrier());
    return decodeOrFail("an answer", ErrorCode.TIMEOUT, () -> ResultCodec.read(command, answer));
  }

  /// Decodes a query's result.
  ///
  /// @throws MillraceException the query's own failure; IO_ERROR if the bytes are not a response to
  ///   it; or HOME_VERSION if only a newer release can read the response
  public static <R> R readResponse(CatalogQuery<R> query, byte[] bytes) {
    return readResponse(query, bytes, new ReadBarrier());
  }

  /// Decodes a query's result. The read barrier outcome in the response is stored in `barrier`,
  /// even if the query failed.
  public static <R> R readResponse(CatalogQuery<R> query, byte[] bytes, ReadBarrier barrier) {
    Answer answer = readResponse(ErrorCode.IO_ERROR, bytes, barrier);
    return decodeOrFail("an answer", ErrorCode.IO_ERROR, () -> ResultCodec.read(query, answer));
  }

  /// Decodes a response, and throws if it is a failure.
  ///
  /// @param unreadable the error code to use if the bytes can't be decoded
  private static Answer readResponse(ErrorCode unreadable, byte[] bytes, ReadBarrier barrier) {
    Answer answer =
        decodeOrFail("an answer", unreadable, () -> parse(bytes, RESPONSE_BYTES, Answer.parser()));
    barrier.set(answer.hasBarrier() ? read(answer.getBarrier()) : Optional.empty());
    if (answer.hasFailure()) {
      throw ResultCodec.failure(answer.getFailure());
    }
    return answer;
  }

  private static byte[] encodeWithCrc(String what, MessageLite message, int limit) {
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
    int storedCrc = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (Crc.of(bytes, CRC_BYTES, size) != storedCrc) {
      throw ValueCodec.corrupt("the checksum of " + size + " bytes is wrong", null);
    }
    try {
      return parser.parseFrom(bytes, CRC_BYTES, size);
    } catch (InvalidProtocolBufferException e) {
      throw ValueCodec.corrupt("the bytes are not a valid message", e);
    }
  }

  /// Runs `reader`, and reports any failure with `code`.
  ///
  /// The exception is HOME_VERSION (a newer release wrote the bytes), which is passed through
  /// unless `code` is TIMEOUT. TIMEOUT is used for the response to a command, where the caller must
  /// always learn that the command may have been executed.
  private static <T> T decodeOrFail(String what, ErrorCode code, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (MillraceException e) {
      throw e.code() == ErrorCode.HOME_VERSION && code != ErrorCode.TIMEOUT
          ? e
          : unreadable(what, code, e);
    } catch (RuntimeException e) {
      // The model types treat invalid values as bugs in this process, but here they came from
      // another process.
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
