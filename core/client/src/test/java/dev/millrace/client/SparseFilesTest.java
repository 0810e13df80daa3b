package dev.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SparseFilesTest {
  private static final int BLOCK = 4096;

  @TempDir Path folder;

  private Path write(byte[] bytes, SplittableRandom steps) throws IOException {
    Path file = folder.resolve("sparse");
    Files.deleteIfExists(file);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        SparseFiles.Writer writer = new SparseFiles.Writer(channel)) {
      for (int at = 0; at < bytes.length; ) {
        int step = Math.min(steps.nextInt(3 * BLOCK), bytes.length - at);
        writer.write(bytes, at, step);
        at += step;
      }
      writer.end();
    }
    return file;
  }

  @Test
  void whatIsWrittenWithHolesIsReadTheSame() throws IOException {
    long seed = Seeds.seed("SparseFilesTest");
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[random.nextInt(20 * BLOCK)];
      for (int at = 0; at < bytes.length; at += BLOCK / 2) {
        if (random.nextInt(4) == 0) {
          bytes[at + random.nextInt(Math.min(BLOCK / 2, bytes.length - at))] = 1;
        }
      }
      assertThat(Files.readAllBytes(write(bytes, random))).as("seed %d", seed).isEqualTo(bytes);
    }
  }

  @Test
  void holesAreSeenWhereThereAreSomeAndNowhereElse() throws IOException {
    byte[] bytes = new byte[256 * BLOCK];
    bytes[bytes.length / 2] = 1;
    assertThat(SparseFiles.hasHoles(write(bytes, new SplittableRandom(1)))).isTrue();
    Path written = Files.write(folder.resolve("written"), bytes);
    assertThat(SparseFiles.hasHoles(written)).isFalse();
    assertThat(SparseFiles.hasHoles(folder.resolve("missing"))).isFalse();
  }

  @Test
  void onlyAWholeBlockOfZerosCounts() {
    byte[] bytes = new byte[4 * BLOCK];
    Arrays.fill(bytes, (byte) 1);
    assertThat(SparseFiles.anyZeroBlock(bytes, 0, bytes.length)).isFalse();
    Arrays.fill(bytes, BLOCK, 2 * BLOCK, (byte) 0);
    assertThat(SparseFiles.anyZeroBlock(bytes, 0, bytes.length)).isTrue();
    assertThat(SparseFiles.anyZeroBlock(bytes, 0, 2 * BLOCK - 1)).isFalse();
  }
}
