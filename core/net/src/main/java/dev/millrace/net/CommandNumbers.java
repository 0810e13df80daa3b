package dev.millrace.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Id128;
import dev.millrace.model.catalog.CommandId;
import java.util.BitSet;

/// Assigns sequence numbers to the catalog commands of one session, and tracks which of them have
/// completed. The catalog uses the numbers to execute a resent command only once. Thread-safe.
final class CommandNumbers {
  private final Id128 session;

  @GuardedBy("this")
  private long lastAssigned;

  /// The lowest number still awaiting a response. It exceeds `lastAssigned` if all commands have
  /// completed.
  @GuardedBy("this")
  private long lowestPending = 1;

  /// The completed numbers above `lowestPending`, modulo [CommandId#WINDOW].
  @GuardedBy("this")
  private final BitSet completed = new BitSet(CommandId.WINDOW);

  CommandNumbers(Id128 session) {
    this.session = session;
  }

  /// Returns the id for a new command. Blocks while the oldest outstanding command is
  /// [CommandId#WINDOW] numbers behind.
  synchronized CommandId next() throws InterruptedException {
    while (lastAssigned + 1 - lowestPending >= CommandId.WINDOW) {
      wait();
    }
    lastAssigned++;
    return new CommandId(session, lastAssigned, lowestPending);
  }

  /// Notes that a command won't be sent again.
  synchronized void completed(CommandId id) {
    completed.set(bitIndex(id.number()));
    while (completed.get(bitIndex(lowestPending))) {
      completed.clear(bitIndex(lowestPending));
      lowestPending++;
    }
    notifyAll();
  }

  private static int bitIndex(long number) {
    return (int) (number % CommandId.WINDOW);
  }
}
