package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [Messenger] that exchanges control messages between nodes over ZeroMQ, encrypted with its
/// CURVE protocol. A single event loop thread owns all sockets, and other threads submit their
/// messages to it. Requests use this process's outbound connection to a peer while that is open,
/// and otherwise the connection that the peer has opened to this process. See decision 23.
///
/// Timeouts are lengthened while the machine is overloaded. Deadlines use `Clock.paced`, a clock
/// that then runs slower, and a caller's wait uses `Clock.stretch`.
public final class ZmqMessenger implements Messenger {

  /// How many messages are read from one socket before the others get a turn.
  private static final int BATCH = 256;

  private static final long LONGEST_SLEEP_NANOS = Duration.ofSeconds(1).toNanos();

  /// How long the event loop pauses after a poll that returned with nothing to do, to avoid
  /// spinning.
  ///
  /// The I/O thread of JeroMQ, the ZeroMQ library, signals in two steps: it writes to a pipe, and
  /// then increments a counter. Between those steps, every poll returns immediately but finds
  /// nothing. The write wakes the event loop, which often takes the CPU from the I/O thread before
  /// the second step. Without a pause, the event loop would then spin for its whole time slice.
  ///
  /// The cost is that a message that arrives during the pause is delayed until the pause ends.
  /// JeroMQ's own thread can spin in the same way, which can't be fixed from outside.
  private static final long BACKOFF_NANOS = 50_000;

  private static final Logger LOG = LoggerFactory.getLogger(ZmqMessenger.class);

  private final Clock clock;
  private final Inbox inbox = new Inbox();
  private final MessengerState state;
  private final Sockets sockets;

  /// The connections that peers have opened to this process, or null if it doesn't listen.
  private final @Nullable InboundConnections inbound;

  private final Map<Identity, OutboundConnection> outboundConnections = new HashMap<>();
  private final Thread loop;
  private long nextSession;
  private @Nullable Subscription subscription;

  /// Starts the event loop, and listens if an address is given.
  ///
  /// @param listen the address on which to accept connections, if any; port 0 selects any free port
  /// @throws dev.millrace.base.MillraceException CONFIGURATION if the port can't be bound
  public ZmqMessenger(
      LocalIdentity self,
      Optional<InetSocketAddress> listen,
      MemberKeys memberKeys,
      RequestHandler handler,
      Clock clock) {
    this.clock = clock.paced();
    this.nextSession = LocalIdentity.firstSession(self.generation());
    this.state = new MessengerState(self.identity().node(), handler, this.clock, inbox);
    this.sockets = new Sockets(self, inbox.wakeupChannel());
    try {
      this.inbound =
          listen
              .map(address ->
                  new InboundConnections(
                      address,
                      self.identity().cluster(),
                      memberKeys,
                      sockets,
                      state,
                      new SecureRandom()))
              .orElse(null);
    } catch (RuntimeException e) {
      sockets.closeAll();
      throw e;
    }
    this.loop = Thread.ofPlatform().daemon().name("messenger").start(this::run);
  }

  /// Returns the port on which this process listens, or empty if it doesn't listen.
  public Optional<Integer> port() {
    return Optional.ofNullable(inbound).map(InboundConnections::port);
  }

  /// The number of messages dropped for this reason.
  public long dropped(DropReason reason) {
    return state.dropped(reason);
  }

  /// Lets programs with client keys connect from now on. Only for a process that listens.
  public void serve(ClientService clientService) {
    inbound().serve(clientService);
  }

  /// Keeps connections open to these peers, and closes the outbound connections to all others.
  ///
  /// @param peers the peers and their resolved addresses
  public void connect(Map<Identity, InetSocketAddress> peers) {
    Map<Identity, InetSocketAddress> addressByPeer = Map.copyOf(peers);
    inbox.put(() -> {
      outboundConnections
          .entrySet()
          .removeIf(entry -> {
            boolean obsolete =
                !entry.getValue().address().equals(addressByPeer.get(entry.getKey()));
            if (obsolete) {
              entry.getValue().close("not needed any more");
            }
            return obsolete;
          });
      addressByPeer.forEach((peer, address) ->
          outboundConnections
              .computeIfAbsent(
                  peer,
                  _ ->
                      new OutboundConnection(
                          peer, address, sockets, state, inbox, this::newSession))
              .step());
    });
  }

  /// Returns the session number for a new outbound connection. The numbers increase even across
  /// restarts, so the peer can tell which connection is the newest. They start from this process's
  /// *generation*, the number that the cluster gives each start of a node. Until the process has
  /// one, all of its connections get `NO_SESSION`.
  private long newSession() {
    return nextSession == LocalIdentity.NO_SESSION ? LocalIdentity.NO_SESSION : nextSession++;
  }

  /// Assigns a generation to a process that started without one ([LocalIdentity#NOT_GRANTED]). Its
  /// connections stay open, and get session numbers. Requests that are awaiting a response fail.
  public void assignGeneration(int generation) {
    inbox.put(() -> {
      nextSession = LocalIdentity.firstSession(generation);
      outboundConnections.values().forEach(OutboundConnection::beginSession);
    });
  }

  /// Reports that a peer has been heard from through another channel, so that a silent connection
  /// to it is replaced immediately.
  public void notePeerIsBack(Identity peer) {
    inbox.put(() -> {
      OutboundConnection outbound = outboundConnections.get(peer);
      if (outbound != null) {
        outbound.notePeerIsBack();
      }
    });
  }

  /// Publishes a message to the subscribed members, any of which may miss it. The process must be
  /// listening.
  public void publish(Bytes news) {
    Publisher publisher = publisher();
    inbox.put(() -> publisher.publish(news));
  }

  /// The port on which members can subscribe, or 0 while nothing is published. It changes when a
  /// subscriber is removed from the cluster.
  public int publisherPort() {
    return publisher().port();
  }

  /// Closes the port at which members subscribe.
  public void stopPublishing() {
    inbox.put(publisher()::close);
  }

  private Publisher publisher() {
    return inbound().publisher();
  }

  private InboundConnections inbound() {
    return Objects.requireNonNull(inbound, "this process does not listen");
  }

  /// Subscribes to a peer's publications, replacing the previous subscription. It doesn't
  /// reconnect, so a caller that receives nothing must subscribe again.
  ///
  /// @param address the resolved address of the peer's publisher
  /// @param listener must not block
  public void subscribe(Identity peer, InetSocketAddress address, Consumer<Bytes> listener) {
    inbox.put(() -> {
      Subscription next = new Subscription(sockets.subscriber(peer), listener);
      if (subscription != null) {
        sockets.close(subscription.socket());
      }
      subscription = next;
      Sockets.connect(next.socket(), address);
    });
  }

  @Override
  public Message call(Identity peer, Message request, Duration within) {
    PendingRequest pendingRequest =
        new PendingRequest(request, clock.nanoTime() + within.toNanos());
    if (!inbox.put(() -> call(peer, pendingRequest))) {
      pendingRequest.fail("this node: stops");
    }
    return pendingRequest.await(peer.node().toString(), clock.stretch(within).toNanos());
  }

  /// Chooses the connection for a request, on the event loop. The outbound connection is used if it
  /// is open, or if the peer has no inbound connection to fall back on.
  private void call(Identity peer, PendingRequest pendingRequest) {
    OutboundConnection outbound = outboundConnections.get(peer);
    if (outbound != null
        && (outbound.isOpen() || inbound == null || !inbound.isConnectedTo(peer))) {
      outbound.sendRequest(pendingRequest);
    } else if (inbound != null) {
      inbound.sendRequest(peer, pendingRequest);
    } else {
      pendingRequest.fail("node " + peer.node() + ": not connected");
    }
  }

  private void run() {
    while (!inbox.isClosed()) {
      try {
        runLoopIteration();
      } catch (RuntimeException e) {
        // Keep going, because one malformed message must not silence the node. Every iteration
        // makes progress, so the failure won't repeat forever.
        LOG.error("event=messenger-failed", e);
      }
    }
    inbox.run();
    outboundConnections.values().forEach(outbound -> outbound.close("this node stops"));
    if (inbound != null) {
      inbound.close();
    }
    sockets.closeAll();
  }

  /// Runs the submitted tasks, and reads a batch of messages from each socket. If that drained all
  /// sockets, sleeps until a message or task arrives, or an outbound connection's timer is due.
  private void runLoopIteration() {
    inbox.run();
    // Each `receive` returns true if it has drained its socket.
    boolean idle = inbound == null || inbound.receive(BATCH);
    idle &= subscription == null || subscription.receive(BATCH);
    long now = clock.nanoTime();
    long sleep = LONGEST_SLEEP_NANOS;
    for (OutboundConnection outbound : outboundConnections.values()) {
      idle &= outbound.receive(BATCH);
      // `step` connects or sends a keepalive if that is due, and returns when to call it again.
      sleep = Math.min(sleep, outbound.step() - now);
    }
    if (idle && sleep > 0) {
      // `fallAsleep` returns false if a task has just arrived. Otherwise, `await` polls the
      // sockets. If it finds no message, and no thread has sent a wakeup (`isAsleep`), pause
      // briefly to avoid spinning (see `BACKOFF_NANOS`).
      if (inbox.fallAsleep()
          && !sockets.await(Math.ceilDiv(sleep, 1_000_000L))
          && inbox.isAsleep()) {
        LockSupport.parkNanos(BACKOFF_NANOS);
      }
      inbox.wakeUp();
    }
  }

  @Override
  public void close() {
    inbox.close();
    Waits.uninterrupted(loop::join);
    try {
      inbox.dispose();
    } catch (IOException e) {
      LOG.warn("event=messenger-not-closed reason=\"{}\"", e.toString());
    }
  }
}
