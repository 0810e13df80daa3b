package dev.millrace.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.model.WrappedKey;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.Catalog;
import dev.millrace.net.Registration;
import dev.millrace.net.Term;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.wire.seal.MasterKeys;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterKeysTest {
  @TempDir Path temp;

  private final SecureRandom random = new SecureRandom();
  private final MemoryCluster cluster = new MemoryCluster(Clock.system());
  private final List<Registration> running = new ArrayList<>();
  private final List<Holder> holders = new ArrayList<>();
  private Registration leading = () -> {};
  private Runnable atEachChange = () -> {};

  private record Holder(MemoryCluster.Node node, Path file, MasterKeys keys, ClusterKeys shared) {}

  private record EndlessTerm(long lineage, long number, Catalog catalog, long appliedIndex)
      implements Term {
    @Override
    public long appliedMillis() {
      return 0;
    }

    @Override
    public void confirm() {}
  }

  private final Term term = new EndlessTerm(1, 1, new MemoryCatalog(Clock.system()), 0);

  private Holder start(Role role) {
    MemoryCluster.Node node = cluster.put(MemoryCluster.member(holders.size() + 1, role));
    Path file = temp.resolve("keys" + holders.size());
    MasterKeys keys =
        holders.isEmpty() ? MasterKeys.create(file, random) : ClusterKeys.fetch(node, file, random);
    Holder holder =
        new Holder(node, file, keys, new ClusterKeys(keys, node, node, () -> atEachChange.run()));
    running.add(holder.shared().follow(node.procedures()));
    holders.add(holder);
    return holder;
  }

  private Holder lead(Holder master) {
    leading.close();
    leading = master.shared().lead(term, master.node().procedures());
    cluster.lead(master.node().self());
    return master;
  }

  @AfterEach
  void stop() {
    running.forEach(Registration::close);
  }

  /// The keys are read from their files, as after a power cut.
  private void assertAllOpenWhatAnySeals() {
    for (Holder sealer : holders) {
      WrappedKey key = sealer.keys().newDataKey();
      for (Holder opener : holders) {
        assertThatCode(() -> MasterKeys.load(opener.file(), random).unwrap(key))
            .doesNotThrowAnyException();
      }
    }
  }

  @Test
  void atEveryStepOfARotationAllHoldersOpenWhatAnySeals() {
    Holder leader = lead(start(Role.MASTER));
    start(Role.MASTER);
    Holder gateway = start(Role.GATEWAY);
    Bytes tokenBefore = gateway.keys().apiToken();
    atEachChange = this::assertAllOpenWhatAnySeals;

    assertThat(leader.shared().rotate(term)).isEqualTo(2);

    assertThat(holders).allMatch(holder -> holder.keys().current() == 2);
    assertThat(gateway.keys().apiToken())
        .isEqualTo(leader.keys().apiToken())
        .isNotEqualTo(tokenBefore);
  }

  @Test
  void aKeyThatAMasterMissedIsNotUsedAndThatMasterCanReplaceIt() {
    Holder leader = lead(start(Role.MASTER));
    start(Role.GATEWAY);
    Holder away = start(Role.MASTER);
    cluster.cut(away.node().self());
    assertThatThrownBy(() -> leader.shared().rotate(term))
        .hasMessageContaining(away.node().self().brief());
    assertThat(holders).allMatch(holder -> holder.keys().current() == 1);

    lead(away);
    cluster.heal(away.node().self());
    atEachChange = this::assertAllOpenWhatAnySeals;
    assertThat(away.shared().rotate(term)).isEqualTo(2);
    assertThat(leader.keys().checkValue()).isEqualTo(away.keys().checkValue());
  }

  @Test
  void aStorageNodeGetsNoKeys() {
    lead(start(Role.MASTER));
    assertThatThrownBy(() -> start(Role.STORAGE)).hasMessageContaining("do not allow");
    assertThat(temp.resolve("keys1")).doesNotExist();
  }

  @Test
  void anotherClustersKeysAreRefused() {
    Holder holder = start(Role.MASTER);
    Bytes other = MasterKeys.create(temp.resolve("other"), random).export();
    assertThatThrownBy(() -> holder.keys().adopt(other)).hasMessageContaining("differs");
    assertAllOpenWhatAnySeals();
  }
}
