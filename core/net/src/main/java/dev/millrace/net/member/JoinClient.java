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

/// Contacts the masters listed in a join token, one after another, to request admission or to fetch
/// the cluster map. Not thread-safe.
final class JoinClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The request timeout. A HELLO request carries this node's time and may be queued for this long,
  /// so the timeout must be shorter than the clock skew at which a master rejects the node.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);

  /// What a node receives when it is admitted to the cluster.
  ///
  /// @param format the cluster's data format version, or 0 if the responding master isn't the
  ///   leader
  /// @param map the cluster map, which lists the members
  record Admitted(Certificates certificates, int format, SignedMap map) {}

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
    NonMember outsider = new NonMember();
    this.messenger =
        new ZmqMessenger(
            new LocalIdentity(self, keys.curveSecret(), LocalIdentity.NOT_GRANTED),
            Optional.empty(),
            outsider,
            outsider,
            clock);
  }

  /// Asks the masters for admission, and fails as [Enrollment#join] does.
  Admitted requestAdmission(Set<Role> roles) {
    // Try an expired token only once, because masters stop accepting connections from non-members
    // some time after the last token has expired.
    boolean expired = clock.currentMillis() >= token.expiresMillis();
    long endNanos = clock.nanoTime() + (expired ? 0 : TIMEOUT.toNanos());
    MillraceException last = null;
    do {
      for (JoinToken.MasterAddress masterAddress : token.masters()) {
        try {
          return applyAt(connect(masterAddress), roles);
        } catch (MillraceException e) {
          if (e.code().kind() == ErrorCode.Kind.USER) {
            throw e;
          }
          last = e;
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
                + ": the leader is not responding: check that the masters are running and that no firewall blocks these ports",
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
                List.of(), masters, digests -> SignedMap.FETCH.call(digests, master)));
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
    contactedMasters.put(master, masterAddress.address().resolve());
    contactedMasters.values().removeIf(InetSocketAddress::isUnresolved);
    messenger.connect(contactedMasters);
    return message -> messenger.call(master, message, REQUEST_TIMEOUT);
  }

  private Admitted applyAt(UnaryOperator<Message> master, Set<Role> roles) {
    Hello hello =
        new Hello(
            Call.VERSION,
            Call.VERSION,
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
          welcome.format(),
          ClusterMapCache.fetch(
              List.of(),
              Der.certificate(certificates.masters()),
              digests -> SignedMap.FETCH.call(digests, master)));
    } catch (MillraceException e) {
      // A follower rejects the fetch until its own map includes the new node.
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
