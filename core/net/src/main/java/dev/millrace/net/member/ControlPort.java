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
final class ControlPort implements Registration {
  /// The reasons for keeping connections to other members.
  enum Purpose {
    /// Sessions with the masters.
    SESSIONS,
    /// This node hears from no leader, so it asks other members whether they have a newer cluster
    /// map.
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
    // The leader hasn't approved this process's start yet (`NOT_GRANTED`). Until it does, the
    // process might be running on a copy of the node's data directory, so its connections must not
    // replace those of the real node.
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

  /// Sends a request to a member, which may be this node. Fails like `Messenger.call`.
  <Q, A> A call(Member member, ControlExchange<Q, A> exchange, Q request, Duration within) {
    Identity peer = Identity.of(self.cluster(), member);
    return exchange.call(
        request,
        message ->
            peer.equals(self)
                ? handler.handle(self, message, within)
                : messenger.call(peer, message, within));
  }

  /// Subscribes to the map versions that the leader publishes. Resolving its host name may block.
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
      // A DNS failure must not close a working connection.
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
