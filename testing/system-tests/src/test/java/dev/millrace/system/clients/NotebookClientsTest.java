package dev.millrace.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The tests of `clients/python`, and the lines for R in the manual. Most use one node, by HTTPS.
@Tag("slow")
@Tag("needs:sandbox")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class NotebookClientsTest {
  private static final Path ROOT = Cli.LAUNCHER.resolveSibling("");
  private static final Map<String, String> VARIABLES = new HashMap<>();
  @TempDir static Path work;
  private static @Nullable Server node;

  @BeforeAll
  static void start() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    int port = FreePorts.next();
    var server =
        new Server("notebook", cli, List.of("up", "--port", "" + port, "--set", "s3.port=0"));
    node = server;
    server.awaitOutput("S3 is at");
    VARIABLES.putAll(
        Map.of(
            "MILLRACE_URL", "https://127.0.0.1:" + port,
            "MILLRACE_TOKEN", Files.readString(cli.home().resolve("token")).strip(),
            "MILLRACE_FINGERPRINT",
                server.output().replaceFirst("(?s).*SHA-256 fingerprint (\\S+).*", "$1"),
            "MILLRACE_HOME", cli.home().toString(),
            "MILLRACE", Cli.LAUNCHER.toString(),
            "JAVA_HOME", System.getProperty("java.home"),
            "PACKAGE", ROOT.resolve("clients/python").toString(),
            "PYTHONDONTWRITEBYTECODE", "1"));
  }

  @AfterAll
  static void stop() throws InterruptedException {
    if (node != null) {
      try (Server server = node) {
        server.stop(); // a killed node would leave its mounts
      }
    }
  }

  private static String run(String script, String argument) throws Exception {
    return OutsideTools.run(
        OutsideTools.isolated(work, VARIABLES, List.of("bash", "-ec", script, "-", argument)),
        work.resolve("log"));
  }

  @Test
  @Tag("needs:pytest")
  void thePackageWorksWithTheLibrariesOfDebian() throws Exception {
    assertThat(run("/usr/bin/python3 -m pytest -m \"$1\" \"$PACKAGE\"", "not extras"))
        .contains(" passed");
  }

  /// Runs the last release's own tests. They still check error codes, but not the wording of
  /// errors, which may change between releases. Three are left out, because their calls reach a
  /// limit or leave an idle process, which now fails them.
  @Test
  @Tag("release")
  @Tag("needs:pytest")
  @Tag("fetch:last-release")
  void thePackageOfTheLastReleaseWorks() throws Exception {
    String script =
        """
        cp -r "$1/clients/python" released
        sed -i '/assert words in caught.value.message/d' released/tests/support.py
        /usr/bin/python3 -m pytest -m 'not extras' --ignore released/tests/test_package.py \
          -k 'not (may_have_cut_a_result or not_stored_is_reported or sees_anything_of_another)' released
        """;

    assertThat(run(script, OutsideTools.folder("last-release").toString())).contains(" passed");
  }

  @Test
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:notebook")
  void thePackageWorksWithPandasAndInANotebook() throws Exception {
    Path programs = OutsideTools.folder("notebook").resolve("conda/bin");
    assertThat(
            run(
                "PATH=$1:$PATH; python -m pytest -k 'not test_executor' \"$PACKAGE\"",
                programs.toString()))
        .contains(" passed");
  }

  @Test
  @Tag("full")
  @Tag("needs:micromamba")
  @Tag("fetch:data-tools")
  void thePackageWorksWithFsspecAndDeltaTables(@TempDir Path own) throws Exception {
    Path conda = OutsideTools.folder("data-tools").resolve("conda");
    Cli cli = Cli.of(own.resolve("home"), own);
    String port = Integer.toString(FreePorts.next());
    var words =
        List.of(
            "up",
            "--port",
            port,
            "--set",
            "s3.port=0",
            "--set",
            "compute.sandbox-folders=" + conda);
    try (var server = new Server("libraries", cli, words)) {
      server.awaitOutput("S3 is at");
      String script =
          """
          export MILLRACE_URL=http://127.0.0.1:%s MILLRACE_FINGERPRINT= MILLRACE_TOKEN=$(< '%s')
          "$1/bin/python" -m pytest "$PACKAGE/tests/test_libraries.py"
          """
              .formatted(port, cli.home().resolve("token"));
      try {
        assertThat(run(script, conda.toString())).contains(" passed");
      } finally {
        server.stop();
      }
    }
  }

  @Test
  @Tag("full")
  @Tag("needs:exfat")
  @Tag("needs:fuse")
  @Tag("needs:loop")
  @Tag("needs:pytest")
  void noDownloadMergesNamesThatDifferByCase() throws Exception {
    String script =
        """
        PATH=$PATH:/usr/sbin:/sbin
        mkdir -p usb in/A in/a; for name in A/x Scan.txt a/x scan.txt z; do echo $name > in/$name; done
        $MILLRACE mb twins; $MILLRACE put in/ twins/
        truncate -s 16M image; mkfs.exfat image
        device=$(losetup --find --show image)
        trap "umount usb || true; losetup -d $device" EXIT
        mount.exfat-fuse $device usb
        /usr/bin/python3 -m pytest --basetemp usb/python -k "$1" "$PACKAGE"
        for command in 'get twins/ -o usb/out/' 'sync mr://twins/ usb/out'; do
          if $MILLRACE $command; then exit 1; fi
          test "$(grep -r . usb/out | sort | xargs)" = 'usb/out/A/x:A/x usb/out/Scan.txt:Scan.txt usb/out/z:z'
        done
        """;
    assertThat(run(script, "differ_by_case"))
        .contains("1 passed", "key 'scan.txt': ", "key 'a/x': ");
  }

  @Test
  @Tag("needs:r-curl")
  void theLinesForRGiveADataFrame() throws Exception {
    String lines =
        Files.readString(ROOT.resolve("docs/python.md"))
            .replaceFirst("(?s).*```r\n(.*?)```.*", "$1");
    Files.writeString(
        work.resolve("ask.R"),
        lines
            + "cat('rows:', df$id, df$spo2 + 1, df$name, '\\n')\ntry(mr_sql('select nothing'))\n");
    String script =
        """
        $MILLRACE mb ward; printf "$1" | $MILLRACE put - ward/in/a.csv
        CURL_CA_BUNDLE=home/tls/certificate.pem Rscript ask.R
        """;
    assertThat(run(script, "id,spo2,name\\n007,88,Zoe\\n008,95,Al\\n"))
        .contains("id VARCHAR", "rows: 007 89 Zoe", "Binder Error");
  }
}
