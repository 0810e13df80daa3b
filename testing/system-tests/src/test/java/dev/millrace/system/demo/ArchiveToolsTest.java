package dev.millrace.system.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The standard tools unpack what `run archive` writes.
@Tag("full")
@Tag("needs:7zz")
@Tag("needs:python3")
@Tag("needs:zip")
@Tag("needs:zstd")
@Tag("optimized")
final class ArchiveToolsTest {
  @TempDir Path folder;

  @Test
  void namesTimesModesAndEmptyFoldersComeBack() throws Exception {
    shell(
        """
        mkdir -p in/Müller in/empty
        seq 2000000 > 'in/Müller/12:30.csv'
        head -c 3000000 /dev/urandom > in/two.jpg
        : > in/nothing
        chmod 750 in/two.jpg
        touch -d @1600000001 in/two.jpg
        $MILLRACE run archive ./in -o a.zip
        $MILLRACE run archive in/ -o a.tar.zst
        unzip -q a.zip -d unzip
        7zz x -o7zip a.zip
        python3 -m zipfile -e a.zip python
        mkdir tar && tar -C tar -xf a.tar.zst
        for tool in unzip 7zip python tar; do diff -r in $tool/in; done
        for tool in unzip 7zip tar; do
          test "$(stat -c '%Y %a' $tool/in/two.jpg)" = '1600000001 750'
        done
        $MILLRACE run --each archive in -o each/
        unzip -p each/two.jpg.zip two.jpg | cmp - in/two.jpg
        """);
  }

  @Test
  void compressJoinsSeveralFilesOnlyIfAsked() throws Exception {
    shell("mkdir in; echo 1 > in/a; echo 2 > in/b; $MILLRACE mb lab; $MILLRACE put in lab/");
    Cli.Result joined = shell("$MILLRACE run compress --join mr://lab/in/ | zstd -d");
    assertThat(joined.out()).isEqualTo("1\n2\n");
    assertThat(shell("! $MILLRACE run compress mr://lab/in/").err()).contains("archive", "--each");
    assertThat(shell("$MILLRACE run compress in/a -o a.zst").err()).isEmpty();
  }

  @Test
  void aFileMayBeLargerThanFourGibibytes() throws Exception {
    shell(
        "truncate -s 4100M large; echo after > small; $MILLRACE run archive --level 1 large small -o a.zip");
    assertThat(shell("7zz t a.zip").out()).contains("4299161606");
    assertThat(shell("unzip -p a.zip small").out()).isEqualTo("after\n");
    assertThat(shell("python3 -m zipfile -l a.zip").out()).contains("4299161600");
  }

  private Cli.Result shell(String script) throws Exception {
    Cli.Result result =
        Cli.of(folder.resolve("home"), folder)
            .shell(Map.of("LC_ALL", "C.UTF-8"), "set -e\n" + script);
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result;
  }
}
