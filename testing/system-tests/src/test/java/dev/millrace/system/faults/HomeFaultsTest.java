package dev.millrace.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Homes that can't be opened, with the expected reasons.
@Tag("slow")
final class HomeFaultsTest {
  @TempDir Path temp;

  @Test
  void twoNodesCannotHaveOneHome() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    try (UpNode node = UpNode.start(cli)) {
      Cli.Result second = cli.run("up", "--port", "0");
      assertThat(second.status()).isEqualTo(1);
      assertThat(second.errorLine())
          .startsWith("millrace: home " + cli.home())
          .contains(Long.toString(node.process().pid()));
      assertThat(cli.run("ls").status()).isZero();
    }
  }

  @Test
  void aHomeOfALaterVersionIsLeftAlone() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    assertThat(cli.call("mb", "lab").status()).isZero();
    Path identity = cli.home().resolve("home");
    String text = Files.readString(identity);
    Files.writeString(identity, text.replaceFirst("home \\d+", "home 99"));
    assertThat(cli.call("ls").errorLine())
        .contains("format 99, which is newer than this Millrace supports");
    Files.writeString(identity, text);
    assertThat(cli.call("ls").out()).contains("lab");
  }

  @Test
  void aMissingAndAWrongMasterKeyAreToldApart() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    Path file = Files.writeString(temp.resolve("f"), "text");
    assertThat(cli.call("mb", "lab").status()).isZero();
    assertThat(cli.call("put", file.toString(), "lab/f").status()).isZero();
    Path keys = cli.home().resolve("keys").resolve("master");
    Path aside = temp.resolve("aside");
    Files.move(keys, aside);
    Cli.Result missing = cli.call("ls");
    assertThat(missing.status()).isEqualTo(1);
    assertThat(missing.errorLine()).contains("master").contains(keys.toString());
    assertThat(keys).doesNotExist();

    Cli other = Cli.of(temp.resolve("other"), temp);
    assertThat(other.call("ls").status()).isZero();
    Files.copy(other.home().resolve("keys").resolve("master"), keys);
    Cli.Result wrong = cli.call("get", "lab/f");
    assertThat(wrong.status()).isEqualTo(1);
    assertThat(wrong.errorLine()).contains("master key");
    Files.delete(keys);
    Files.move(aside, keys);
    assertThat(cli.call("get", "lab/f").out()).isEqualTo("text");
  }

  @Test
  void aKeyFileThatOthersCanReadIsRefused() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    assertThat(cli.call("ls").status()).isZero();
    Path keys = cli.home().resolve("keys").resolve("master");
    Files.setPosixFilePermissions(
        keys, java.nio.file.attribute.PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(cli.call("ls").errorLine()).contains(keys.toString()).contains("chmod");
  }

  @Test
  void aConfigurationThatIsWrongRefusesToStart() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    assertThat(cli.call("ls").status()).isZero();
    Files.writeString(cli.home().resolve("millrace.toml"), "[storage]\nvolume = 1\n");
    assertThat(cli.call("ls").errorLine()).contains("unknown key 'storage.volume'");
  }

  @Test
  void aHomeInAPlaceThatCannotBeWrittenIsNamed() throws Exception {
    Path file = Files.writeString(temp.resolve("file"), "");
    Cli cli = Cli.of(temp.resolve("home"), temp);
    Cli.Result result = cli.run(Map.of("MILLRACE_HOME", file.resolve("home").toString()), "ls");
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.errorLine()).startsWith("millrace: ").contains(file.toString());
  }
}
