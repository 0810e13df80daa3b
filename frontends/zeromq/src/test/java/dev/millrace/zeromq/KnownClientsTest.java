package dev.millrace.zeromq;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.StoredRegistry;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.Role;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.wire.member.Registry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KnownClientsTest {
  private static final ClientKey KEY = ScriptedClient.key("camera", ClientRight.READ);

  private final MemoryCatalog catalog = new MemoryCatalog(Clock.system());
  private final MemoryCluster cluster = new MemoryCluster(Clock.system());

  private void register(long revision, ClientKey... keys) {
    byte[] registry =
        Registry.CODEC.write(Registry.CODEC.read(new byte[0]).withClients(List.of(keys)));
    catalog.execute(
        new CatalogCommand.SetRegistry(
            revision - 1, new StoredRegistry(revision, Bytes.copyOf(registry))));
  }

  @Test
  void theKeysAreReadAtTheStartAndThenOnlyWithANewMap() {
    register(1, KEY);
    var known = new KnownClients(cluster.put(MemoryCluster.member(1, Role.GATEWAY)), catalog);
    known.refresh();
    register(2);
    known.refresh();
    assertThat(known.findByPublicKey(KEY.publicKey())).contains(KEY);
    cluster.put(MemoryCluster.member(2, Role.STORAGE));
    known.refresh();
    assertThat(known.findByPublicKey(KEY.publicKey())).isEmpty();
  }
}
