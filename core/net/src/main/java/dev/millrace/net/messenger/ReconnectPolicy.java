package dev.millrace.net.messenger;

import java.time.Duration;

/// A state machine that decides when to connect to a peer, send it a keepalive, or abandon a
/// connection. It uses neither sockets nor a clock: callers pass in the time, in nanoseconds. It
/// has three states:
///
/// - `Down`: there is no connection. After a backoff, the policy connects and enters `Opening`.
/// - `Opening`: the first message from the peer leads to `Open`. If the connection is lost or takes
///   too long, the state returns to `Down`.
/// - `Open`: a keepalive is sent whenever the peer has been quiet for a second. If the peer stays
///   silent, a new connection is opened. If the connection is lost, the state returns to `Down`.
///
/// After a network partition, TCP takes seconds to retransmit, whereas a new connection works
/// immediately. A silent connection is therefore replaced after [#IDLE_TIMEOUT_NANOS], or sooner if
/// the peer has been heard from through another channel.
///
/// The *greeting* is the first step of ZeroMQ's handshake. On a busy machine, 1 to 4% of
/// connections never get that far, because JeroMQ 0.6.0 sometimes fails to poll a newly connected
/// socket until a timeout expires. A connection that gets no prompt greeting is therefore retried a
/// few times before it counts as failed.
final class ReconnectPolicy {
  /// A keepalive is sent after this long without a message.
  static final long PING_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

  /// After this long without a message the connection is replaced.
  static final long IDLE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  /// A connection is retried after this long without a greeting. The timeout doubles with each try.
  static final long GREETING_TIMEOUT_NANOS = Duration.ofMillis(250).toNanos();

  /// How many consecutive connections may get no greeting before the attempt counts as failed.
  private static final int GREETING_TRIES = 4;

  /// The initial backoff after a failure, which doubles with each further failure.
  static final long FIRST_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

  /// How many times the delays double with repeated failures. The backoff grows to 6.4 s, and the
  /// handshake timeout grows from [#IDLE_TIMEOUT_NANOS] to 192 s. The handshake timeout must grow
  /// because each handshake costs 45 ms of CPU time, so many simultaneous handshakes take longer
  /// than its initial value.
  private static final int DOUBLINGS = 6;

  /// The action that the connection's owner must take.
  enum Step {
    NONE,
    /// Open a new connection, replacing any existing one.
    CONNECT,
    /// Close the connection.
    CLOSE,
    /// Send a keepalive request.
    ASK
  }

  private sealed interface State {
    /// There is no connection, and the next attempt is due at `until`.
    ///
    /// @param failures the number of consecutive failed attempts, at most `DOUBLINGS`
    record Down(long until, int failures) implements State {}

    /// A connection is being opened, and no message has arrived on it yet.
    ///
    /// @param since when the connection was started or, if `greeted`, when the greeting arrived
    /// @param failures the number of consecutive failed attempts before this one
    /// @param tries the number of preceding connections in this attempt that got no greeting
    record Opening(long since, int failures, int tries, boolean greeted) implements State {}

    /// The connection works. `heard` is when the last message arrived, and `asked` is when the last
    /// keepalive was sent.
    record Open(long heard, long asked) implements State {}
  }

  private State state;

  /// Creates a policy whose first `step` says to connect.
  ReconnectPolicy(long now) {
    state = new State.Down(now, /* failures= */ 0);
  }

  boolean isOpen() {
    return state instanceof State.Open;
  }

  /// Returns what to do. Call it at the time [#nextActionNanos], or earlier.
  Step step(long now) {
    if (nextActionNanos() - now > 0) {
      return Step.NONE;
    }
    return switch (state) {
      case State.Down(_, int failures) -> connect(now, failures, /* tries= */ 0);
      // No greeting arrived in time. Try again at once, without counting a failure.
      case State.Opening(_, int failures, int tries, boolean greeted)
          when !greeted && tries + 1 < GREETING_TRIES ->
          connect(now, failures, tries + 1);
      // The tries are used up, or the rest of the handshake took too long.
      case State.Opening opening -> {
        state = down(now, opening.failures());
        yield Step.CLOSE;
      }
      case State.Open(long heard, _) when now - heard >= IDLE_TIMEOUT_NANOS ->
          connect(now, /* failures= */ 0, /* tries= */ 0);
      case State.Open(long heard, _) -> {
        state = new State.Open(heard, now);
        yield Step.ASK;
      }
    };
  }

  private Step connect(long now, int failures, int tries) {
    state = new State.Opening(now, failures, tries, /* greeted= */ false);
    return Step.CONNECT;
  }

  private static State down(long now, int failures) {
    return new State.Down(
        now + (FIRST_BACKOFF_NANOS << failures), Math.min(failures + 1, DOUBLINGS));
  }

  /// The time at which the next action is due. Only its difference from other times is meaningful.
  long nextActionNanos() {
    return switch (state) {
      case State.Down(long until, _) -> until;
      // Wait for the rest of the handshake, or for the greeting. Each shift doubles the timeout.
      case State.Opening(long since, int failures, int tries, boolean greeted) ->
          since
              + (greeted
                  ? IDLE_TIMEOUT_NANOS << failures
                  : GREETING_TIMEOUT_NANOS << (failures + tries));
      case State.Open(long heard, long asked) -> {
        // The next keepalive is due a second after the last message or keepalive, whichever was
        // later. If the idle timeout expires before then, the next action is to reconnect instead.
        long ask = (asked - heard > 0 ? asked : heard) + PING_AFTER_NANOS;
        yield ask - heard > IDLE_TIMEOUT_NANOS ? heard + IDLE_TIMEOUT_NANOS : ask;
      }
    };
  }

  /// Records the peer's ZeroMQ greeting. The key exchange follows, which is slow when many nodes
  /// connect at once.
  void onGreeting(long now) {
    if (state instanceof State.Opening opening) {
      state = new State.Opening(now, opening.failures(), opening.tries(), /* greeted= */ true);
    }
  }

  /// Records that a message has arrived.
  void onMessageReceived(long now) {
    long asked = state instanceof State.Open open ? open.asked() : now;
    state = new State.Open(now, asked);
  }

  /// Records that the connection was lost or refused.
  void onConnectionLost(long now) {
    state = down(now, state instanceof State.Opening opening ? opening.failures() : 0);
  }

  /// Records that the peer has been heard from through another channel. A connection that is down,
  /// or has been silent for 1.5 s (a second until the keepalive, and half a second for its
  /// response), is then replaced immediately.
  void heardElsewhere(long now) {
    boolean stuck =
        switch (state) {
          case State.Down _ -> true;
          case State.Opening(long since, _, _, _) ->
              now - since > PING_AFTER_NANOS + PING_AFTER_NANOS / 2;
          case State.Open(long heard, _) -> now - heard > PING_AFTER_NANOS + PING_AFTER_NANOS / 2;
        };
    if (stuck) {
      state = new State.Down(now, /* failures= */ 0);
    }
  }
}
