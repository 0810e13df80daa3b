package dev.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.Catalog;
import dev.millrace.net.peer.RemoteCatalog;
import dev.millrace.wire.catalog.CallCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OlderMasterTest {
  private final MemoryCluster cluster = new MemoryCluster(Clock.system());

  @Test
  void aMasterThatDoesNotKnowACallRefusesItWithTheRemedy() {
    MemoryCluster.Node master = cluster.put(MemoryCluster.member(1, Role.MASTER));
    MemoryCluster.Node node = cluster.put(MemoryCluster.member(2, Role.GATEWAY));
    Codec<byte[]> raw = new Codec<>(bytes -> bytes, bytes -> bytes);
    var call = new Procedure<>(Service.CATALOG, "call", raw, raw);
    IdSource ids = new IdSource(Clock.system(), new SecureRandom());

    try (var _ = master.procedures().serve(call, (_, bytes) -> answer(bytes));
        Catalog catalog = new RemoteCatalog(node, node, ids)) {
      assertThatThrownBy(() -> catalog.execute(new CatalogCommand.ChangeRecords(List.of())))
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED))
          .hasMessageContaining("millrace upgrade finish");
    }
  }

  private static byte[] answer(byte[] call) {
    if (CallCodec.readCall(call) instanceof CallCodec.Call.Read(CatalogQuery.CountSessions q)) {
      return CallCodec.encodeResponse(q, 0);
    }
    throw new MillraceException(
        ErrorCode.HOME_VERSION, "a call: a newer version wrote it: upgrade");
  }
}
