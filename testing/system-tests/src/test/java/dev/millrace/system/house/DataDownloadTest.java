package dev.millrace.system.house;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.Digests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a copy of `testing/fetch data` whose list points to a server on the loopback address.
@Tag("needs:python3")
final class DataDownloadTest {
  @TempDir Path temp;
  @TempDir Path served;

  private HttpServer server;

  @BeforeEach
  void start() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = SimpleFileServer.createFileServer(address, served, SimpleFileServer.OutputLevel.NONE);
    server.start();
    String copy = "cp --parents testing/fetch testing/data/download deploy/find-jdk.sh";
    assertThat(shell("cd \"${MILLRACE%/*}\" && " + copy + " \"$OLDPWD\"").status()).isZero();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void downloadsEachFileOnceAndDecodesTheDerivedOnes() throws Exception {
    // A normal beat at 5, a rhythm note, a skip of 65,536 samples, and a ventricular beat 3 later.
    byte[] annotations = HexFormat.of().parseHex("0504007003fc284e000000ec0100000003140000");
    String beats = "sample,symbol\n5,N\n65544,V\n";
    String numerics = "minute,HR\n0,62.8\n1,\n";
    String list =
        serve("a.atr", annotations)
            + serve("b.dat", HexFormat.of().parseHex("74020080"))
            + serve("b.hea", "b 1\nb.dat 16 10/bpm HR\n# age\n".getBytes(UTF_8))
            + line(beats, "a.csv", "beats:a.atr")
            + line(numerics, "b.csv", "numerics:b.hea");

    Cli.Result first = fetch("# A comment\n\n" + list);

    assertThat(first.status()).as(first.err()).isZero();
    Path folder = Path.of(first.out().strip(), "vitals");
    assertThat(folder.resolve("a.atr")).hasBinaryContent(annotations);
    assertThat(folder.resolve("a.csv")).hasContent(beats);
    assertThat(folder.resolve("b.csv")).hasContent(numerics);
    Files.delete(served.resolve("a.atr"));
    assertThat(shell("testing/fetch data").out()).isEqualTo(first.out());
  }

  @Test
  void aChangedOrMissingFileIsRefusedUntilItsSourceIsRight() throws Exception {
    String list = serve("a.log", "right".getBytes(UTF_8));

    Files.writeString(served.resolve("a.log"), "wrong");
    Cli.Result changed = fetch(list);
    Files.delete(served.resolve("a.log"));
    Cli.Result missing = fetch(list);
    Files.writeString(served.resolve("a.log"), "right");
    Cli.Result right = fetch(list);

    assertThat(changed.status()).isOne();
    assertThat(changed.err()).contains("a.log: its checksum differs");
    assertThat(missing.status()).isOne();
    assertThat(missing.err()).contains("a.log: HTTP Error 404");
    assertThat(Path.of(right.out().strip(), "vitals/a.log")).hasContent("right");
  }

  private String serve(String name, byte[] content) throws IOException {
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name;
    return line(Files.write(served.resolve(name), content), name, url);
  }

  private String line(String content, String name, String source) throws IOException {
    return line(Files.writeString(temp.resolve("expected"), content), name, source);
  }

  private static String line(Path content, String name, String source) throws IOException {
    return Digests.of(content) + " vitals/" + name + " " + source + "\n";
  }

  private Cli.Result fetch(String list) throws Exception {
    Files.writeString(temp.resolve("testing/data/files.txt"), list);
    return shell("no_proxy=127.0.0.1 testing/fetch data");
  }

  private Cli.Result shell(String script) throws Exception {
    return Cli.of(temp, temp).shell(script);
  }
}
