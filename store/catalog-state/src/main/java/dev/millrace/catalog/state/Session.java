package dev.millrace.catalog.state;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.state.CatalogCore.Outcome;
import dev.millrace.wire.proto.SessionRow;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Remembers the outcomes of the catalog commands that one process may still resend, so that a
/// resent command isn't executed twice. The process numbers its commands consecutively. Not
/// thread-safe.
final class Session {
  private final NavigableMap<Long, CompactResult> executed = new TreeMap<>();
  private final NavigableMap<Long, Outcome.Refused> refused = new TreeMap<>();

  /// The lowest command number for which the sender may not have received a response yet.
  private long lowestPending = 1;

  /// Decodes a session's row. The row stores executed commands in three parallel lists, and their
  /// numbers as offsets from `lowestPending`, which it calls `unanswered`.
  static Session read(byte[] row) {
    Session session = new Session();
    try {
      SessionRow message = SessionRow.parseFrom(row);
      session.lowestPending = message.getUnanswered();
      for (int i = 0; i < message.getExecutedCount(); i++) {
        session.executed.put(
            session.lowestPending + message.getExecuted(i),
            new CompactResult(message.getResultNumber(i), message.getResultMillis(i)));
      }
      for (SessionRow.Refused refusal : message.getRefusedList()) {
        session.refused.put(
            refusal.getNumber(),
            new Outcome.Refused(
                ErrorCode.ofNumber(refusal.getCode()),
                refusal.getMessage(),
                refusal.getDetailsMap()));
      }
      return session;
    } catch (InvalidProtocolBufferException e) {
      throw new MillraceException(
          ErrorCode.CORRUPT_CATALOG,
          "catalog: a session can't be read: restore it with 'millrace catalog restore'",
          e);
    }
  }

  byte[] write() {
    SessionRow.Builder message = SessionRow.newBuilder().setUnanswered(lowestPending);
    executed.forEach((number, result) ->
        message
            .addExecuted((int) (number - lowestPending))
            .addResultNumber(result.number())
            .addResultMillis(result.millis()));
    for (Map.Entry<Long, Outcome.Refused> refusal : refused.entrySet()) {
      message.addRefused(
          SessionRow.Refused.newBuilder()
              .setNumber(refusal.getKey())
              .setCode(refusal.getValue().code().number())
              .setMessage(refusal.getValue().message())
              .putAllDetails(new TreeMap<>(refusal.getValue().details())));
    }
    return message.build().toByteArray();
  }

  /// Forgets the commands below a number, which the sender will never resend.
  void forgetBelow(long number) {
    if (number > lowestPending) {
      lowestPending = number;
      executed.headMap(number).clear();
      refused.headMap(number).clear();
    }
  }

  boolean isForgotten(long number) {
    return number < lowestPending;
  }

  Optional<CompactResult> executed(long number) {
    return Optional.ofNullable(executed.get(number));
  }

  Optional<Outcome.Refused> refused(long number) {
    return Optional.ofNullable(refused.get(number));
  }

  void recordOutcome(long number, Outcome outcome) {
    switch (outcome) {
      case Outcome.Executed done -> executed.put(number, CompactResult.of(done.result()));
      case Outcome.Refused refusal -> refused.put(number, refusal);
    }
  }
}
