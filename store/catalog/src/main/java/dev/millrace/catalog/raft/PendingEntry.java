package dev.millrace.catalog.raft;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.catalog.state.CatalogCore.Outcome;
import dev.millrace.catalog.state.EntryCodec;
import dev.millrace.catalog.state.EntryTime;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.net.CatalogMaster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// An entry that this process is appending to the Raft log of the catalog (the metadata database).
///
/// An entry is a batch of commands from several callers. Each caller blocks in
/// [PendingCommand#await] until the entry has been executed ([#complete]) or has failed ([#fail]).
final class PendingEntry {
  /// The value of `term` for commands that may be appended in any Raft term.
  static final long ANY_TERM = 0;

  private final long callId;
  private final EntryTime time;
  private final int format;
  private final List<PendingCommand> commands;

  /// @param callId identifies the entry in its request to Raft; unique within this process
  /// @param format the version of the catalog's data format, which selects the rules for executing
  ///   the commands
  PendingEntry(long callId, EntryTime time, int format, List<PendingCommand> commands) {
    this.format = format;
    this.callId = callId;
    this.time = time;
    this.commands = List.copyOf(commands);
  }

  int count() {
    return commands.size();
  }

  List<PendingCommand> commands() {
    return commands;
  }

  long callId() {
    return callId;
  }

  /// The only Raft term in which the entry may be appended, or [#ANY_TERM]. All commands in an
  /// entry have the same term.
  long term() {
    return commands.getFirst().term;
  }

  /// A submitted command whose caller is waiting for the result.
  static final class PendingCommand {
    private final CommandId id;
    private final CatalogCommand<?> command;
    private final byte[] encoded;
    private final long term;
    private final CountDownLatch responded = new CountDownLatch(1);

    /// The state machine's decision, or the error that kept the caller from getting it.
    private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();

    /// @param encoded the serialized command, including its id
    PendingCommand(CommandId id, CatalogCommand<?> command, byte[] encoded, long term) {
      this.term = term;
      this.id = id;
      this.command = command;
      this.encoded = encoded;
    }

    long term() {
      return term;
    }

    CommandId id() {
      return id;
    }

    boolean isLarge() {
      return encoded.length >= CatalogMaster.LARGE_COMMAND_BYTES;
    }

    int sizeBytes() {
      return encoded.length;
    }

    /// Delivers a result to the caller. Only the first result counts: a later call has no effect,
    /// and returns false.
    private boolean respond(Outcome given) {
      boolean first = outcome.compareAndSet(null, given);
      responded.countDown();
      return first;
    }

    boolean fail(ErrorCode code, String message) {
      return respond(new Outcome.Refused(code, message));
    }

    void fail(MillraceException why) {
      respond(new Outcome.Refused(why.code(), "" + why.getMessage(), why.info().details()));
    }

    /// Blocks until the result arrives, and returns false if the time is up first.
    boolean await(long timeoutNanos) {
      try {
        return responded.await(timeoutNanos, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        throw Waits.interrupted(
            "catalog: interrupted while waiting: check whether the change was made", e);
      }
    }

    /// Returns the result that has arrived.
    ///
    /// @throws MillraceException if the command was refused, or no decision was reached
    Object result() {
      return switch (Objects.requireNonNull(outcome.get())) {
        case Outcome.Executed executed -> executed.result();
        case Outcome.Refused refused -> throw refused.failure();
      };
    }
  }

  /// Returns the entry for the state machine. It is built from the callers' own command objects, so
  /// that they needn't be decoded again. A test checks that decoding gives equal objects.
  EntryCodec.Entry entry() {
    List<CatalogCommand<?>> originalCommands = new ArrayList<>(commands.size());
    List<CommandId> ids = new ArrayList<>(commands.size());
    for (PendingCommand command : commands) {
      originalCommands.add(command.command);
      ids.add(command.id);
    }
    return new EntryCodec.Entry(time, originalCommands, ids, format);
  }

  long sizeBytes() {
    return commands.stream().mapToLong(PendingCommand::sizeBytes).sum();
  }

  byte[] encode() {
    return EntryCodec.entry(time, commands.stream().map(it -> it.encoded).toList(), format);
  }

  /// Gives each caller its outcome. The outcomes are in the same order as the commands.
  void complete(List<Outcome> outcomes) {
    for (int i = 0; i < outcomes.size(); i++) {
      commands.get(i).respond(outcomes.get(i));
    }
  }

  /// Fails the callers that have no result yet.
  ///
  /// @return whether any caller was still without a result
  boolean fail(ErrorCode code, String message) {
    long failedCount = commands.stream().filter(command -> command.fail(code, message)).count();
    return failedCount > 0;
  }
}
