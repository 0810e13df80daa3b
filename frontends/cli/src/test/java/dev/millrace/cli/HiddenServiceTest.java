package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.setup.NodeService;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HiddenServiceTest {
  @Test
  void besideTheServiceAPrivateStoreIsUsedOnlyOnRequest(@TempDir Path root) throws IOException {
    var shell = new Shell(root);
    shell.environment.remove("MILLRACE_HOME");
    shell.environment.put("HOME", root.resolve("anna").toString());
    shell.environment.put(NodeService.ROOT_VARIABLE, root.toString());
    assertThat(shell.run("ls").status()).isZero();

    shell.write(NodeService.DROP_IN, "Environment=\"MILLRACE_HOME=/var/lib/millrace\"\n");
    assertThat(shell.run("mb", "lab").err()).contains("runs the Millrace service", "--home");
    assertThat(shell.opened).isOne();
    assertThat(shell.run("ls", "--home", "anna/.millrace").status()).isZero();

    shell.cluster = true;
    assertThat(shell.run("ls").status()).as("after a login").isZero();

    shell.cluster = false;
    shell.write(NodeService.DROP_IN, "Environment=\"MILLRACE_HOME=" + root + "/anna/.millrace\"\n");
    assertThat(shell.run("ls").status()).as("the service's own home").isZero();
  }
}
