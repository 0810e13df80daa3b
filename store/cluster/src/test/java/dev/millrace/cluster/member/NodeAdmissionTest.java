package dev.millrace.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.Addresses;
import dev.millrace.model.cluster.ClusterMap;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.TokenInfo;
import dev.millrace.net.member.Entropy;
import dev.millrace.net.trust.Identity;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.wire.member.Hello;
import dev.millrace.wire.member.JoinToken;
import dev.millrace.wire.member.NodeStart;
import dev.millrace.wire.member.Registry;
import dev.millrace.wire.member.SignedMap;
import dev.millrace.wire.message.Call;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class NodeAdmissionTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final Bytes SECRET = Entropy.secret();
  private static final Hello.Join JOIN = new Hello.Join("t", SECRET, Set.of());

  private Registry registry =
      TokenRules.add(
          Registry.CODEC.read(new byte[0]),
          new TokenInfo("t", Set.of(Role.STORAGE, Role.WORKER), 2, HOUR),
          SECRET,
          0);
  private Identity from = identity(1);
  private String host = "192.0.2.1";
  private Map<String, String> labels = Map.of();
  private int version = Call.VERSION;
  private int formatInForce = 6;
  private long now;
  private long aheadMillis;

  private static Identity identity(int number) {
    return Identity.of(Lab.CLUSTER, MemoryCluster.member(number));
  }

  private static Hello.Rejoin start(int generation) {
    return new Hello.Rejoin(new NodeStart(generation, Entropy.secret(), false), 0);
  }

  private Member admit(Hello.Claim claim) {
    Hello hello =
        new Hello(
            version,
            version,
            7,
            now + aheadMillis,
            Bytes.EMPTY,
            new Addresses(host, 7300, 7301, 0, 0),
            labels,
            claim);
    registry = new NodeAdmission(from, hello, Set.of(), now, formatInForce).decide(registry);
    assertThat(Registry.CODEC.read(Registry.CODEC.write(registry))).isEqualTo(registry);
    return registry.row(from.node()).orElseThrow().member();
  }

  private void assertRefused(Hello.Claim claim, String why) {
    assertThatThrownBy(() -> admit(claim))
        .hasMessageContaining(why)
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.code().kind()).isEqualTo(ErrorCode.Kind.USER));
  }

  @Test
  void aTokenIsUsedOnceByEachNode() {
    assertThat(admit(JOIN)).isEqualTo(admit(JOIN));
    from = identity(2);
    admit(JOIN);
    from = identity(3);
    assertRefused(JOIN, "used up");
    assertThat(TokenRules.usable(registry, now)).isEmpty();
  }

  @Test
  void aFullMapTakesNoFurtherNode() {
    registry =
        TokenRules.add(
            registry, new TokenInfo("many", Set.of(Role.STORAGE), 1000, HOUR), SECRET, 0);
    Hello.Join join = new Hello.Join("many", SECRET, Set.of());
    int valueBytes = SignedMap.MAX_ENTRY_BYTES / 2;
    labels = Map.of("note", "x".repeat(valueBytes));
    assertThatThrownBy(
            () -> {
              for (int node = 1; node <= SignedMap.MAX_MAP_BYTES / valueBytes; node++) {
                from = identity(node);
                host = "2001:db8::" + node;
                admit(join);
              }
            })
        .hasMessageContaining("the cluster map is full");
  }

  @Test
  void onlyTheHolderOfATokenLearnsItsFate() {
    now = HOUR;
    assertRefused(JOIN, "expired at 1970-01-01T01:00:00Z");
    now = 0;
    registry = TokenRules.revoke(registry, "t");
    assertRefused(JOIN, "revoked");
    assertRefused(new Hello.Join("t", JoinToken.hash(SECRET), Set.of()), "doesn't recognise it");
    assertRefused(new Hello.Join("u", SECRET, Set.of()), "doesn't recognise it");
    assertThatThrownBy(() -> TokenRules.revoke(registry, "u"))
        .hasMessageContaining("no such token");
  }

  @Test
  void aNodeMustKnowTheFormatInForce() {
    admit(JOIN);
    formatInForce = 7;
    admit(start(1));

    formatInForce = 8;
    assertRefused(start(2), "formats up to 7, but the cluster needs format 8");
    from = identity(2);
    assertRefused(JOIN, "formats up to 7");
  }

  @Test
  void aNodeGetsNoRoleBeyondItsToken() {
    assertRefused(
        new Hello.Join("t", SECRET, Set.of(Role.STORAGE, Role.MASTER)),
        "only for the roles storage,worker");
    assertThat(admit(new Hello.Join("t", SECRET, Set.of(Role.WORKER))).roles())
        .containsExactly(Role.WORKER);
  }

  @Test
  void aWipedNodeWithAKnownIdDoesNotTakeItsPlace() {
    admit(JOIN);
    from = new Identity(Lab.CLUSTER, from.node(), Entropy.secret());
    assertRefused(JOIN, "another member has its id");
    assertRefused(start(1), "not a member");
  }

  @Test
  void anOlderOrNewerProtocolIsRefused() {
    for (int other : List.of(Call.VERSION - 1, Call.VERSION + 1)) {
      version = other;
      assertRefused(JOIN, "upgrade whichever is older");
    }
  }

  @Test
  void onlyTheClockOfANewNodeIsChecked() {
    for (long ahead : List.of(HOUR, -30_001L, Long.MIN_VALUE)) {
      aheadMillis = ahead;
      assertRefused(JOIN, "its clock differs");
    }
    aheadMillis = 30_000;
    admit(JOIN);
    Hello.Rejoin start = start(1);
    aheadMillis = HOUR;
    Member started = admit(start);
    assertThat(admit(new Hello.Rejoin(new NodeStart(1, start.start().nonce(), true), 0)))
        .isEqualTo(started);
  }

  @Test
  void aStartIsGrantedAgainOnlyWithItsNonce() {
    admit(JOIN);
    admit(start(1));
    Hello.Rejoin second = start(2);
    assertThat(admit(second).generation()).isEqualTo(2);
    assertThat(admit(second).generation()).isEqualTo(2);
    assertRefused(start(2), "last started on 192.0.2.1:7300 at 1970");
    assertRefused(start(1), "an older copy");
  }

  @Test
  void afterARestoreAHomeFromABackupGetsANewGeneration() {
    admit(JOIN);
    admit(start(5));
    registry = MembershipRules.beginLineage(registry, 2, registry.members(), Bytes.EMPTY, now);
    assertThat(admit(start(2)).generation()).isEqualTo(6);
  }

  @Test
  void aLeaderOfAnOlderLineageDecidesNothing() {
    assertThatThrownBy(() -> admit(new Hello.Rejoin(start(1).start(), 1)))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void aLoopbackAddressAndLongLabelsAreRefused() {
    labels = Map.of("note", "x".repeat(SignedMap.MAX_ENTRY_BYTES));
    assertRefused(JOIN, "shorten");
    host = "127.0.0.1";
    assertRefused(JOIN, "--listen");
  }

  @Test
  void clonedMachinesAreNoticed() {
    labels = Map.of("machine", "image");
    admit(JOIN);
    from = identity(2);
    host = "192.0.2.2";
    Member clone = admit(JOIN);
    ClusterMap map = new ClusterMap(Lab.CLUSTER, 1, 1, Optional.empty(), registry.members(), 1);
    assertThat(map.sharedMachine(clone).orElseThrow().what()).contains("192.0.2.1 and 192.0.2.2");
  }
}
