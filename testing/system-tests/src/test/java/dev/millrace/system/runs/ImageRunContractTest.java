package dev.millrace.system.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.SandboxLevel;
import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Runs in a container image that has Python, but neither `tar` nor `find`.
@Tag("full")
@Tag("needs:sandbox")
final class ImageRunContractTest extends AbstractRunContractTest {
  ImageRunContractTest() {
    super(SandboxLevel.FULL, List.of());
  }

  @Override
  String addEnvironment(Cli cli) throws Exception {
    Path image = DebianImage.write(cli, "/usr/bin/python3 /usr/bin/sleep /usr/lib/python3.*");
    Cli.Result added = cli.run("environments", "add", "python", image.toString());
    assertThat(added.status()).as(added.err()).isZero();
    return "python";
  }
}
