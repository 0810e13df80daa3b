package dev.millrace.net.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.cluster.Member;
import dev.millrace.net.Registration;
import dev.millrace.net.duty.Wakeup;
import dev.millrace.net.heartbeat.HeartbeatListener;
import dev.millrace.net.heartbeat.HeartbeatService;
import dev.millrace.net.messenger.LocalIdentity;
import dev.millrace.net.messenger.MemberKeys;
import dev.millrace.net.messenger.RequestHandler;
import dev.millrace.net.messenger.ZmqMessenger;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.member.ControlExchange;
import dev.millrace.wire.member.MapVersion;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Owns this node's ZeroMQ messenger for control messages and its heartbeat socket, and keeps
/// connections open to the cluster members that it needs. Thread-safe.
///
/// Several parts of a node need connections, each for its own [Purpose]. They list their members
/// with [#setNeededMembers], and [#connect] then keeps a connection to every member on any list.
final class ControlPort implements Registration {
  /// The reasons for keeping connections to other members.
  enum Purpose {
    /// These members are the masters, with which this node keeps sessions.
    SESSIONS,
    /// This node hears from no leader, so it asks other members whether they have a newer cluster
    /// map (the list of members and their addresses).
    SEARCH,
    /// This node is the primary balancer (active job scheduler), and these members have workers.
    TASKS,
    /// This node is the leader, and these members haven't connected to it on their own.
    SUMMONS
  }

  private final Identity self;
  private final Wakeup changed = new Wakeup();
  private final RequestHandler handler;
  private final ZmqMessenger messenger;
  private final HeartbeatService heartbeats;
  private final Map<Purpose, List<Member>> membersByPurpose = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private Map<Identity, InetSocketAddress> connected = Map.of();

  /// Binds the control port and the heartbeat port.
  ControlPort(
      MemberSettings settings,
      NodeCredentials credentials,
      MemberKeys memberKeys,
      RequestHandler handler,
      HeartbeatListener listener,
      Clock clock) {
    InetSocketAddress listen =
        new InetSocketAddress(settings.bind(), settings.addresses().controlPort());
    if (listen.isUnresolved()) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          "address '%s': no such host: give --listen an address of this machine"
              .formatted(Text.printable(settings.bind())));
    }
    this.self = credentials.identity();
    this.handler = handler;
    // A node's new connection normally replaces its old one. But this process might be running on a
    // copy of the node's data directory, and must not displace the real node. Its connections are
    // therefore marked `NOT_GRANTED` until the leader has approved its start.
    this.messenger =
        new ZmqMessenger(
            new LocalIdentity(self, credentials.keys().curveSecret(), LocalIdentity.NOT_GRANTED),
            Optional.of(listen),
            memberKeys,
            handler,
            clock);
    try {
      this.heartbeats = new HeartbeatService(listen.getAddress(), self.node(), listener, clock);
    } catch (RuntimeException e) {
      messenger.close();
      throw e;
    }
  }

  ZmqMessenger messenger() {
    return messenger;
  }

  HeartbeatService heartbeats() {
    return heartbeats;
  }

  /// Sends a request to a member, and waits up to `within` for the response. A request to this node
  /// goes straight to the handler. Fails like `Messenger.call`.
  <Q, A> A call(Member member, ControlExchange<Q, A> exchange, Q request, Duration within) {
    Identity peer = Identity.of(self.cluster(), member);
    return exchange.call(
        request,
        message ->
            peer.equals(self)
                ? handler.handle(self, message, within)
                : messenger.call(peer, message, within));
  }

  /// Subscribes to the leader's announcements of new cluster map versions. Resolving the leader's
  /// host name may block. Does nothing if that fails, or if this node is the leader.
  void subscribe(Member leader, int publisherPort, Consumer<MapVersion> listener) {
    Identity peer = Identity.of(self.cluster(), leader);
    InetSocketAddress address = new InetSocketAddress(leader.addresses().host(), publisherPort);
    if (!address.isUnresolved() && !peer.equals(self)) {
      messenger.subscribe(
          peer, address, news -> listener.accept(MapVersion.CODEC.read(news.toArray())));
    }
  }

  /// Connects again at once if the connection to a member is down or silent.
  void reconnectIfDown(Member member) {
    messenger.notePeerIsBack(Identity.of(self.cluster(), member));
  }

  /// Replaces the members that are needed for one purpose. The change takes effect at the next
  /// [#connect].
  void setNeededMembers(Purpose purpose, List<Member> members) {
    if (!members.equals(membersByPurpose.put(purpose, members))) {
      changed.signal();
    }
  }

  /// Signalled when the connections or their sessions need attention.
  Wakeup changed() {
    return changed;
  }

  /// Connects to the wanted members and disconnects from all others. Resolving their host names may
  /// block.
  synchronized void connect() {
    Map<Identity, InetSocketAddress> peers = new HashMap<>();
    for (Member member : membersByPurpose.values().stream().flatMap(List::stream).toList()) {
      Identity peer = Identity.of(self.cluster(), member);
      InetSocketAddress found = member.addresses().control().resolve();
      // If DNS fails, keep the previous address, so that a working connection isn't closed.
      InetSocketAddress address = found.isUnresolved() ? connected.get(peer) : found;
      if (address != null && !peer.equals(self)) {
        peers.put(peer, address);
      }
    }
    if (!peers.equals(connected)) {
      connected = peers;
      messenger.connect(peers);
    }
  }

  @Override
  public void close() {
    heartbeats.close();
    messenger.close();
  }
}
