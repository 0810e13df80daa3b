package dev.millrace.cluster.bandwidth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrafficCounterTest {
  @TempDir Path root;

  /// In every layout, the link received 100 bytes and sent 200.
  @ParameterizedTest
  @CsvSource({
    "eth0, eth0=100 eth1=900 docker0=700 veth1=700, eth0/device eth1/device",
    "br0, br0=60 eth0=100 veth1=900, br0/lower_eth0 br0/lower_veth1 eth0/device",
    "v.7, v.7=30 bond0=100 a=40 b=60, v.7/lower_bond0 bond0/lower_a bond0/lower_b a/device b/device",
    "br0, br0=100 a.1=50 a.2=50 a=100, br0/lower_a.1 br0/lower_a.2 a.1/lower_a a.2/lower_a a/device",
    "br0, br0=100 veth0=100 veth1=900, br0/lower_veth0",
    "br0, br0=100 veth0=100, br0/lower_eth9 eth9/device",
    "lo, a=40 b=60 wg0=90 docker0=700, a/device b/device",
    "unknown, eth0=100 vf=90, eth0/device eth0/lower_vf vf/device",
    "unknown, br0=100 veth0=100, br0/lower_veth0"
  })
  void eachByteIsCountedOnce(String own, String traffic, String files) throws IOException {
    for (String file : files.split(" ", -1)) {
      Files.createDirectories(root.resolve("sys/class/net").resolve(file));
    }
    var counter = new TrafficCounter(root, () -> Optional.of(own));
    assertThat(read(counter, traffic, 5)).isEqualTo(new MachineTraffic(0, 0));
    assertThat(read(counter, traffic, 6)).isEqualTo(new MachineTraffic(100, 200));
    assertThat(read(counter, traffic + " new=5000", 1))
        .as("after a reset, with a new interface")
        .isEqualTo(new MachineTraffic(100, 200));
  }

  private MachineTraffic read(TrafficCounter counter, String traffic, int times)
      throws IOException {
    var table = new StringBuilder("header\nheader\n");
    for (String entry : (traffic + " lo=9000").split(" ", -1)) {
      String[] parts = entry.split("=", -1);
      long bytes = Long.parseLong(parts[1]) * times;
      table.append("  %s:%s 1 0 0 0 0 0 0  %s 1\n".formatted(parts[0], bytes, 2 * bytes));
    }
    Files.writeString(Files.createDirectories(root.resolve("proc/net")).resolve("dev"), table);
    return counter.read();
  }
}
