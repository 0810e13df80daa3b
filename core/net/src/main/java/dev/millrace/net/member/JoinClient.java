package dev.millrace.net.member;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.messenger.LocalIdentity;
import dev.millrace.net.messenger.MemberKeys;
import dev.millrace.net.messenger.RequestHandler;
import dev.millrace.net.messenger.ZmqMessenger;
import dev.millrace.net.trust.Der;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.member.Certificates;
import dev.millrace.wire.member.Hello;
import dev.millrace.wire.member.JoinToken;
import dev.millrace.wire.member.NodeKeys;
import dev.millrace.wire.member.SignedMap;
import dev.millrace.wire.message.Call;
import dev.millrace.wire.message.Message;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client with which a node asks to join a cluster, or fetches the cluster map (the signed list
/// of members). Not thread-safe.
///
/// It uses a *join token*, which `millrace token` creates. The token holds a secret and the
/// addresses of the masters, the nodes that manage the cluster. The masters are tried one after
/// another. Connections are secured with ZeroMQ's CURVE protocol, which the `curve` keys are for.
final class JoinClient implements AutoCloseable {
  /// How long [#requestAdmission] keeps trying.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The timeout of a single request. The request for admission (HELLO) carries this node's time,
  /// and a master rejects a node whose clock differs too much from its own. Time spent in a queue
  /// looks like such a difference, so this timeout must be shorter than the difference allowed.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);

  /// What a node receives when it is admitted to the cluster.
  ///
  /// @param map the cluster map, which lists the members
  record Admitted(Certificates certificates, SignedMap map) {}

  private final MemberSettings settings;
  private final NodeKeys keys;
  private final JoinToken token;
  private final Clock clock;
  private final Identity self;
  private final ZmqMessenger messenger;
  private final Map<Identity, InetSocketAddress> contactedMasters = new HashMap<>();

  JoinClient(MemberSettings settings, NodeKeys keys, JoinToken token, Clock clock) {
    this.settings = settings;
    this.keys = keys;
    this.token = token;
    this.clock = clock;
    this.self = new Identity(token.cluster(), settings.node(), keys.curvePublic());
    // The messenger only makes outgoing connections. `NOT_GRANTED` marks a process whose start the
    // leader hasn't approved, so its connections don't replace those of a node that is running.
    NonMember outsider = new NonMember();
    this.messenger =
        new ZmqMessenger(
            new LocalIdentity(self, keys.curveSecret(), LocalIdentity.NOT_GRANTED),
            /* listen= */ Optional.empty(),
            /* memberKeys= */ outsider,
            /* handler= */ outsider,
            clock);
  }

  /// Asks the masters for admission, and fails as [Enrollment#join] does.
  Admitted requestAdmission(Set<Role> roles) {
    // With an expired token, try each master only once. Masters stop accepting connections from
    // non-members some time after the last token has expired, so retrying could only time out.
    boolean expired = clock.currentMillis() >= token.expiresMillis();
    long endNanos = clock.nanoTime() + (expired ? 0 : TIMEOUT.toNanos());
    MillraceException last = null;
    boolean leaderless = false;
    do {
      for (JoinToken.MasterAddress masterAddress : token.masters()) {
        try {
          return applyAt(connect(masterAddress), roles);
        } catch (MillraceException e) {
          if (e.code().kind() == ErrorCode.Kind.USER) {
            throw e;
          }
          last = e;
          leaderless |= e.code() == ErrorCode.NOT_LEADER;
        }
      }
      Waits.pause("joining", PAUSE);
    } while (clock.nanoTime() - endNanos < 0);
    throw expired
        ? new MillraceException(
            ErrorCode.UNAUTHENTICATED,
            "join token: it expired at %s: create another with 'millrace token'"
                .formatted(Instant.ofEpochMilli(token.expiresMillis())),
            last)
        : new MillraceException(
            ErrorCode.UNAVAILABLE,
            "cluster at "
                + token.masters().stream()
                    .map(master -> master.address().toString())
                    .collect(Collectors.joining(", "))
                + (leaderless
                    ? ": its masters have no leader: start those that are stopped, and see 'millrace health' there"
                    : ": the leader is not responding: check that the masters are running and that no firewall blocks these ports"),
            last);
  }

  /// Fetches the map for an existing member from the first master that responds. This doesn't
  /// consume the token.
  ///
  /// @param masters the certificate of the authority that signs the cluster's maps
  Optional<SignedMap> fetchMap(X509Certificate masters) {
    for (JoinToken.MasterAddress masterAddress : token.masters()) {
      UnaryOperator<Message> master = connect(masterAddress);
      try {
        return Optional.of(
            ClusterMapCache.fetch(
                /* ownEntries= */ List.of(),
                masters,
                digests -> SignedMap.FETCH.call(digests, master)));
      } catch (MillraceException e) {
        LOG.info(
            "event=map-not-fetched master={} reason=\"{}\"", masterAddress.node(), e.getMessage());
      }
    }
    return Optional.empty();
  }

  /// Connects to a master, and returns a function that sends it a request and returns the response.
  private UnaryOperator<Message> connect(JoinToken.MasterAddress masterAddress) {
    Identity master = new Identity(token.cluster(), masterAddress.node(), masterAddress.curveKey());
    // `messenger.connect` closes the connections that aren't in its argument, so pass all masters
    // contacted so far. It accepts only resolved addresses.
    contactedMasters.put(master, masterAddress.address().resolve());
    contactedMasters.values().removeIf(InetSocketAddress::isUnresolved);
    messenger.connect(contactedMasters);
    return message -> messenger.call(master, message, REQUEST_TIMEOUT);
  }

  /// Asks one master for admission, and then fetches the cluster map from it.
  private Admitted applyAt(UnaryOperator<Message> master, Set<Role> roles) {
    Hello hello =
        new Hello(
            /* lowestVersion= */ Call.VERSION,
            /* highestVersion= */ Call.VERSION,
            settings.format(),
            clock.currentMillis(),
            keys.tlsPublic(),
            settings.addresses(),
            settings.firstLabels(),
            new Hello.Join(token.id(), token.secret(), roles));
    Hello.Welcome welcome = Hello.EXCHANGE.call(hello, master);
    Certificates certificates = welcome.certificates();
    try {
      return new Admitted(
          certificates,
          ClusterMapCache.fetch(
              /* ownEntries= */ List.of(),
              Der.certificate(certificates.masters()),
              digests -> SignedMap.FETCH.call(digests, master)));
    } catch (MillraceException e) {
      // A master other than the leader rejects the fetch until its own map includes the new node.
      // Report that as UNAVAILABLE, so that `requestAdmission` tries again.
      throw new MillraceException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    messenger.close();
  }

  /// The messenger's callbacks while the node is joining: it knows no members, and rejects all
  /// requests.
  private static final class NonMember implements MemberKeys, RequestHandler {
    @Override
    public Optional<Identity> findByCurveKey(Bytes curveKey) {
      return Optional.empty();
    }

    @Override
    public boolean mayOthersJoin() {
      return false;
    }

    @Override
    public Message handle(Identity from, Message request, Duration within) {
      return handleHello(from, request);
    }

    @Override
    public Message handleHello(Identity claimed, Message hello) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "node: it is joining: try again in a moment");
    }
  }
}
