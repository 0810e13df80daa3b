package dev.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.home.Home;
import dev.millrace.home.config.ConfigReader;
import dev.millrace.model.DiskId;
import dev.millrace.volumes.DiskStore;
import dev.millrace.volumes.Disks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSetTest {
  @TempDir private Path folder;

  @Test
  void onlyANodeOfAClusterStartsWithEmptyOrMissingDisks() throws IOException {
    IdSource ids = new IdSource(Clock.system(), new SecureRandom());
    try (Home home = Home.open(folder.resolve("home"), ids).orElseThrow()) {
      DiskSet set =
          new DiskSet(home, ConfigReader.read(folder.resolve("none.toml")), ids, Clock.system());
      DiskId old;
      try (Disks disks = set.open(true)) {
        old = disks.disks().getFirst().id();
        set.add(disks, folder.resolve("added").toString());
      }
      Files.move(home.firstDisk(), folder.resolve("broken"));
      Files.move(folder.resolve("added"), folder.resolve("unmounted"));
      assertThatThrownBy(() -> set.open(false)).hasMessageContaining("no disk is there");

      home.enterCluster();
      try (Disks disks = set.open(false)) {
        assertThat(disks.disks()).extracting(DiskStore::id).hasSize(1).doesNotContain(old);
      }
      assertThat(folder.resolve("added")).doesNotExist();
    }
  }
}
