package dev.millrace.system.runs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Checkout;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs [FullRunContractTest] in a virtual machine with systemd and cgroups v2, whatever this
/// machine has.
@Tag("release")
@Tag("needs:vm")
@Timeout(value = 130, unit = TimeUnit.MINUTES)
final class CgroupsV2MachineTest {

  @Test
  void theLimitsHold() throws Exception {
    String script = Checkout.resolve("testing/system-tests/sandbox-vm/limits").toString();
    Process machine =
        new ProcessBuilder(script, System.getProperty("java.class.path"))
            .redirectErrorStream(true)
            .start();
    String output = new String(machine.getInputStream().readAllBytes(), UTF_8);
    assertThat(machine.waitFor()).as(output).isZero();
  }
}
