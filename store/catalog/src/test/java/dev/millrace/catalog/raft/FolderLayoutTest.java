package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.CatalogConfig.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderLayoutTest {
  @TempDir Path temp;

  @BeforeEach
  void makeACatalog() {
    CatalogFolders.open(temp).close();
  }

  private boolean prepare(Voters voters) {
    CatalogConfig usual = CatalogFolders.config(temp);
    CatalogConfig config =
        new CatalogConfig(
            usual.folder(),
            usual.self(),
            voters,
            usual.clock(),
            usual.ids(),
            usual.freeReserveBytes(),
            usual.checkpointEntries(),
            usual.checkpointBytes(),
            usual.checkpointInterval(),
            usual.onApplied());
    FolderLayout.Prepared prepared = new FolderLayout(config).prepare();
    prepared.tables().close();
    return prepared.logExists();
  }

  private Path raftFile(String name) throws IOException {
    return CatalogFolders.openSegment(temp).resolveSibling(name);
  }

  @Test
  void onlyTheEmbeddedCatalogForgetsWhoVotes() throws IOException {
    Path members = raftFile("raft-meta.conf");
    byte[] recorded = Files.readAllBytes(members);
    assertThat(prepare(Voters.RECORDED)).isTrue();
    assertThat(members).hasBinaryContent(recorded);
    assertThat(prepare(Voters.EMBEDDED)).isTrue();
    assertThat(members).doesNotExist();
  }

  @Test
  void aVoteAmongOthersOutlivesAStartThatDidNotEnd() throws IOException {
    Path vote = raftFile("raft-meta");
    byte[] cast = Files.readAllBytes(vote);
    FolderIdentity.read(temp).orElseThrow().withState(FolderIdentity.State.MAKING).write(temp);
    assertThat(prepare(Voters.RECORDED)).isTrue();
    assertThat(vote).hasBinaryContent(cast);
    assertThat(prepare(Voters.EMBEDDED)).isFalse();
    assertThat(vote).doesNotExist();
  }
}
