package dev.millrace.net.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HomeFingerprintTest {
  @TempDir Path home;

  /// Returns the stored fingerprint on a machine with these cards.
  private HomeFingerprint with(String... addresses) throws IOException {
    Path interfaces = Files.createTempDirectory(home, "net");
    for (String address : addresses) {
      Path card = Files.createDirectory(interfaces.resolve(address));
      Files.writeString(card.resolve("address"), address + "\n");
      Files.writeString(
          card.resolve("addr_assign_type"), address.startsWith("random") ? "3\n" : "0\n");
      if (!address.startsWith("virtual")) {
        Files.createDirectory(card.resolve("device"));
      }
    }
    return HomeFingerprint.FILE.read(
        HomeFingerprint.FILE.write(HomeFingerprint.of(home, interfaces)));
  }

  @Test
  void anImageOfTheDiskIsKnownByItsCards() throws IOException {
    assertThat(with("a", "virtual").definitelyDiffersFrom(with("b", "virtual"))).isTrue();
  }

  @Test
  void aFurtherCardANewContainerAndARandomAddressMakeNoClone() throws IOException {
    assertThat(with("a").definitelyDiffersFrom(with("a", "b"))).isFalse();
    assertThat(with("virtual-1").definitelyDiffersFrom(with("virtual-2"))).isFalse();
    assertThat(with("a").definitelyDiffersFrom(with("random"))).isFalse();
  }
}
