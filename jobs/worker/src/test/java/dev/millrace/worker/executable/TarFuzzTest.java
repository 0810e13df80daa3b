package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.tar.TarEntry;
import dev.millrace.base.tar.TarReader;
import dev.millrace.base.tar.TarReader.Dialect;
import dev.millrace.testkit.FuzzTarget;
import dev.millrace.testkit.TestTar;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The input is an archive. Its headers get correct checksums, so that their fields are read.
final class TarFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() {
    byte[] records = "12 path=b/c\n9 size=3\n".getBytes(UTF_8);
    var tar = new TestTar().folder("d/").entry("x", 'x', 0, "", records).file("a", "one");
    byte[] posix = tar.bytes();
    for (int at = 0; at < posix.length; at += 512) {
      posix[at + 262] = 0; // turns GNU's magic into that of POSIX
    }
    return List.of(posix, tar.symlink("n".repeat(101), "t".repeat(101)).bytes());
  }

  @Override
  protected void parse(byte[] input) throws IOException {
    byte[] archive = input.clone();
    for (int at = 0; at + 512 <= archive.length; at += 512) {
      if (archive[at + 257] == 'u') {
        TestTar.sign(archive, at);
      }
    }
    read(archive);
  }

  /// Reads the archive in every dialect, and fails if all of them refuse it.
  private static void read(byte[] archive) throws IOException {
    List<IOException> refusals = new ArrayList<>();
    for (Dialect dialect : Dialect.values()) {
      var reader = new TarReader(new ByteArrayInputStream(archive), dialect);
      try {
        for (TarEntry entry; (entry = reader.next()) != null; ) {
          assertThat(entry.path()).doesNotContain("\0");
          assertThat((long) reader.readAllBytes().length).isEqualTo(entry.sizeBytes());
        }
      } catch (IOException e) {
        refusals.add(e);
      }
    }
    if (refusals.size() == Dialect.values().length) {
      throw refusals.getFirst();
    }
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof IOException;
  }
}
