package dev.millrace.volunteers.packet;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.http.TextSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// One end of a connection between a gateway and a volunteer (a PC that lends CPU time to the
/// cluster). It delivers each packet once and in order, using the go-back-N protocol: an
/// acknowledgement covers all packets up to its number, and after a timeout all unacknowledged
/// packets are sent again. Thread-safe.
///
/// Its memory use is bounded whatever the peer does. It holds at most [#WINDOW] unacknowledged
/// packets, `MAX_BACKLOG` packets that wait to be sent, and [#MAX_UNWRITTEN_CHARS] of text that the
/// socket hasn't accepted.
public final class PacketChannel implements TextSocket.Listener {
  /// The maximum number of packets that are sent but not yet acknowledged.
  static final int WINDOW = 8;

  static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// The connection ends if nothing arrives from the peer for this long, or if a sent packet stays
  /// unacknowledged for this long.
  static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// The connection ends after this many damaged packets.
  static final int MAX_DAMAGED = 100;

  /// The maximum number of packets waiting for space in the window. Senders of data
  /// [wait][#awaitWindowSpace] before adding one.
  private static final int MAX_BACKLOG = 256;

  /// Limits the text that the socket hasn't accepted yet. The window alone isn't enough, because a
  /// peer can acknowledge packets that it hasn't read.
  private static final long MAX_UNWRITTEN_CHARS = (WINDOW + 2L) * Packet.MAX_BYTES;

  /// The approximate memory overhead of a queued message, which is counted in addition to its text.
  private static final int MESSAGE_OVERHEAD_CHARS = 256;

  private final Clock clock;
  private final Consumer<Packet> receiver;
  private final CompletableFuture<TextSocket> socket = new CompletableFuture<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final AtomicLong unwrittenChars = new AtomicLong();

  @GuardedBy("this")
  private final Deque<String> unacknowledged = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<String> backlog = new ArrayDeque<>();

  /// Each write is chained to this future, so writes happen one at a time and in order. The first
  /// one waits for the socket to open.
  @GuardedBy("this")
  private CompletableFuture<?> lastWrite = socket;

  /// The id of the last packet that the peer has acknowledged. Ids count from 1, and continue
  /// through `unacknowledged` and then `backlog`.
  @GuardedBy("this")
  private long acknowledged;

  @GuardedBy("this")
  private long lastReceivedId;

  @GuardedBy("this")
  private int damaged;

  @GuardedBy("this")
  private long lastReceivedNanos;

  /// When the current wait for an acknowledgement began. Each acknowledged packet restarts it.
  @GuardedBy("this")
  private long waitingNanos;

  /// When the unacknowledged packets are due to be sent again.
  @GuardedBy("this")
  private long resendNanos;

  /// @param receiver called on the socket's thread, without a lock
  public PacketChannel(Clock clock, Consumer<Packet> receiver) {
    this.clock = clock;
    this.receiver = receiver;
    this.lastReceivedNanos = clock.nanoTime();
  }

  /// Returns a future that completes with the reason when the channel ends. The owner must then
  /// call [#abort].
  public CompletableFuture<String> ended() {
    return ended;
  }

  /// Sends a packet without waiting. Does nothing if the channel has ended.
  ///
  /// @throws MillraceException TOO_LARGE
  public synchronized void send(Packet packet) {
    if (ended.isDone()) {
      return;
    }
    backlog.add(
        PacketCodec.write(acknowledged + unacknowledged.size() + backlog.size() + 1, packet));
    fillWindow();
    if (backlog.size() > MAX_BACKLOG) {
      closed("the peer does not acknowledge packets");
    }
  }

  /// Waits up to `millis` for space in the window, and returns whether a packet would be sent
  /// immediately.
  public synchronized boolean awaitWindowSpace(long millis) {
    if (unacknowledged.size() == WINDOW) {
      Waits.uninterrupted(() -> TimeUnit.MILLISECONDS.timedWait(this, millis));
    }
    return unacknowledged.size() < WINDOW;
  }

  /// Sends packets from the backlog until the window is full.
  @GuardedBy("this")
  private void fillWindow() {
    if (unacknowledged.isEmpty()) {
      beginWaiting();
    }
    while (!backlog.isEmpty() && unacknowledged.size() < WINDOW) {
      unacknowledged.add(backlog.remove());
      write(unacknowledged.getLast());
    }
  }

  @GuardedBy("this")
  private void beginWaiting() {
    waitingNanos = clock.nanoTime();
    resendNanos = waitingNanos + RESEND_NANOS;
  }

  @GuardedBy("this")
  private void write(String text) {
    long chars = (long) text.length() + MESSAGE_OVERHEAD_CHARS;
    if (unwrittenChars.addAndGet(chars) > MAX_UNWRITTEN_CHARS) {
      closed("the peer does not read");
      return;
    }
    lastWrite =
        lastWrite
            .thenCompose(_ -> socket.join().send(text))
            .whenComplete((_, failure) -> {
              unwrittenChars.addAndGet(-chars);
              if (failure != null) {
                closed("the connection has broken");
              }
            });
  }

  /// Retransmits unacknowledged packets, and detects a silent peer. Call it at least once a second.
  public synchronized void step() {
    long now = clock.nanoTime();
    boolean waiting = !unacknowledged.isEmpty();
    if (now - lastReceivedNanos >= SILENCE_NANOS
        || (waiting && now - waitingNanos >= SILENCE_NANOS)) {
      closed("the peer is silent");
    } else if (waiting && now - resendNanos >= 0 && unwrittenChars.get() == 0 && !ended.isDone()) {
      // The acknowledgement is overdue. Resend only once the socket has accepted all earlier
      // writes, so that copies don't pile up behind packets that haven't left yet.
      resendNanos = now + RESEND_NANOS;
      for (String text : unacknowledged) {
        write(text);
      }
    }
  }

  @Override
  public void opened(TextSocket opened) {
    // Completing fails if `abort` has already cancelled the future.
    if (!socket.complete(opened)) {
      opened.abort();
    }
  }

  @Override
  public void received(String text) {
    if (!ended.isDone()) {
      PacketCodec.envelope(text)
          .map(envelope -> read(envelope, text))
          .orElseGet(this::countDamagedPacket)
          .ifPresent(receiver);
    }
  }

  /// Handles a message whose type and id (its *envelope*) could be parsed. Returns the packet if it
  /// is to be delivered to the receiver.
  private Optional<Packet> read(PacketCodec.Envelope envelope, String text) {
    if (envelope.type().equals(PacketCodec.ACK)) {
      takeAcknowledgement(envelope.id());
      return Optional.empty();
    }
    if (envelope.type().equals(PacketCodec.ERROR)) {
      // The peer couldn't parse one of this end's packets, which is resent after the timeout.
      return countDamagedPacket();
    }
    Packet packet;
    try {
      packet = PacketCodec.read(envelope, text);
    } catch (MillraceException e) {
      refuse(envelope.id(), e);
      return countDamagedPacket();
    }
    return acceptIfNext(envelope.id()) ? Optional.of(packet) : Optional.empty();
  }

  private synchronized void refuse(long id, MillraceException why) {
    write(PacketCodec.error(id, why));
  }

  /// Counts a damaged packet. Always returns empty, because there is nothing to deliver.
  private synchronized Optional<Packet> countDamagedPacket() {
    if (++damaged >= MAX_DAMAGED) {
      closed(MAX_DAMAGED + " packets were damaged");
    }
    return Optional.empty();
  }

  /// Acknowledges a received packet, and returns whether it is the next in sequence and should be
  /// delivered. A duplicate is acknowledged again, but a packet after a gap isn't acknowledged.
  private synchronized boolean acceptIfNext(long id) {
    lastReceivedNanos = clock.nanoTime();
    boolean next = id == lastReceivedId + 1;
    lastReceivedId += next ? 1 : 0;
    if (id <= lastReceivedId) {
      write(PacketCodec.ack(id));
    }
    return next;
  }

  private synchronized void takeAcknowledgement(long id) {
    lastReceivedNanos = clock.nanoTime();
    while (acknowledged < id && !unacknowledged.isEmpty()) {
      unacknowledged.remove();
      acknowledged++;
      beginWaiting();
    }
    fillWindow();
    notifyAll();
  }

  @Override
  public void closed(String why) {
    ended.complete(why);
  }

  /// Closes the connection immediately, even if its socket only opens later.
  public void abort() {
    closed("the connection was closed");
    // Cancelling fails if the socket is already open. Otherwise, `opened` aborts it when it opens.
    if (!socket.cancel(false)) {
      socket.join().abort();
    }
  }
}
