package dev.millrace.wire.peer;

import com.google.protobuf.ByteString;
import dev.millrace.base.MillraceException;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.proto.BatchMessages;
import java.util.List;

/// Combines several calls of one remote procedure into a single request between nodes. Each call
/// succeeds or fails on its own.
public final class BatchCalls {
  public static final int MAX_CALLS = 64;

  private static final String SUFFIX = "-batch";

  /// The outcome of one call.
  public sealed interface Reply {
    /// A call that has succeeded.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Succeeded(byte[] response) implements Reply {}

    /// A call that failed, with the error that it would have had on its own.
    record Failed(MillraceException failure) implements Reply {}

    default byte[] orThrow() {
      return switch (this) {
        case Succeeded(byte[] response) -> response;
        case Failed(MillraceException failure) -> throw failure;
      };
    }
  }

  private BatchCalls() {}

  /// Returns the batched version of a procedure, which allows the same callers.
  public static Procedure<List<byte[]>, List<Reply>> of(Procedure<byte[], byte[]> single) {
    return new Procedure<>(
        single.service(),
        single.name() + SUFFIX,
        single.request().list(MAX_CALLS),
        Codec.of(BatchMessages.Reply.parser(), BatchCalls::writeReply, BatchCalls::readReply)
            .list());
  }

  /// Whether a procedure with this path carries batches.
  public static boolean isBatch(String path) {
    return path.endsWith(SUFFIX);
  }

  private static BatchMessages.Reply writeReply(Reply reply) {
    var message = BatchMessages.Reply.newBuilder();
    switch (reply) {
      case Reply.Succeeded(byte[] response) -> message.setAnswer(ByteString.copyFrom(response));
      case Reply.Failed(MillraceException failure) ->
          message.setFailure(ValueCodec.write(Failure.message(failure).body()));
    }
    return message.build();
  }

  private static Reply readReply(BatchMessages.Reply reply) {
    return reply.hasAnswer()
        ? new Reply.Succeeded(reply.getAnswer().toByteArray())
        : new Reply.Failed(Failure.read(reply.getFailure().toByteArray()));
  }
}
