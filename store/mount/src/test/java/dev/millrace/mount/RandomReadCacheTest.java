package dev.millrace.mount;

import static dev.millrace.base.ByteUnits.MIB;
import static dev.millrace.mount.BlockCache.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RandomReadCacheTest {
  private static final long SEED = Long.getLong("millrace.seed", 1);
  private static final int READS = 2000;

  private final byte[] file = new byte[100 * BLOCK_BYTES + 1234];
  private final AtomicLong fetchedBytes = new AtomicLong();

  RandomReadCacheTest() {
    new SplittableRandom(SEED).nextBytes(file);
  }

  private static RandomReadCache cache(long capacityBytes) {
    return new RandomReadCache(new BlockCache(4 * BLOCK_BYTES), capacityBytes);
  }

  private FileTree.Handle open(RandomReadCache cache) {
    return cache.open(
        file.length,
        (offset, length, sink) -> {
          fetchedBytes.addAndGet(length);
          write(sink, file, offset, length);
        });
  }

  private static void write(OutputStream sink, byte[] bytes, long offset, long length) {
    try {
      sink.write(bytes, (int) offset, (int) length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns how many times the file's size was fetched.
  private double readAtRandom(FileTree.Handle reader) {
    fetchedBytes.set(0);
    IntStream.range(0, READS)
        .parallel()
        .forEach(index -> {
          var random = new SplittableRandom(SEED * READS + index);
          int offset = index % 100 == 0 ? file.length - 9 : random.nextInt(file.length);
          ByteBuffer target = ByteBuffer.allocate(random.nextInt(1, 20_000));
          reader.read(target, offset);
          int length = Math.min(target.capacity(), file.length - offset);
          assertThat(target.flip())
              .as("seed %d", SEED)
              .isEqualTo(ByteBuffer.wrap(file, offset, length));
        });
    return (double) fetchedBytes.get() / file.length;
  }

  @Test
  void smallRandomReadsStopFetchingTheSameBlocks() {
    try (var reader = open(cache(16 * MIB))) {
      assertThat(readAtRandom(reader)).isLessThan(3);
    }
  }

  @Test
  void aReaderOfMuchOfItsFileFetchesSeveralBlocksAtATime() {
    assertThat(fetchSizeAfterRepeats(/* fileBlocks= */ 160)).isEqualTo(8L * BLOCK_BYTES);
  }

  @Test
  void aReaderOfFewScatteredBlocksFetchesOnlyThose() {
    assertThat(fetchSizeAfterRepeats(/* fileBlocks= */ 10_000)).isEqualTo(BLOCK_BYTES);
  }

  /// Reads 20 scattered blocks twice, and returns the size of the last fetch.
  private static long fetchSizeAfterRepeats(int fileBlocks) {
    var lastSize = new AtomicLong();
    BlockCache.Source zeros =
        (_, length, sink) -> {
          lastSize.set(length);
          write(sink, new byte[(int) length], 0, length);
        };
    try (var reader = cache(16 * MIB).open((long) fileBlocks * BLOCK_BYTES, zeros)) {
      for (int i = 0; i < 40; i++) {
        reader.read(ByteBuffer.allocate(1), i % 20 * 8L * BLOCK_BYTES);
      }
    }
    return lastSize.get();
  }

  @Test
  void anIncompleteFetchFailsAndIsRepeated() {
    var cutsOff = new AtomicBoolean(true);
    BlockCache.Source source =
        (offset, length, sink) ->
            write(sink, file, offset, length >= MIB && cutsOff.get() ? length - 1 : length);
    try (var reader = cache(16 * MIB).open(file.length, source)) {
      assertThatThrownBy(() ->
              IntStream.range(0, 40)
                  .forEach(i -> reader.read(ByteBuffer.allocate(1), i % 13 * 8L * BLOCK_BYTES)))
          .hasMessageContaining("fewer bytes");

      cutsOff.set(false);

      var _ = readAtRandom(reader);
    }
  }

  @Test
  void readersShareTheMemoryAndReturnItWhenClosed() {
    RandomReadCache cache = cache(16 * MIB);
    try (var first = open(cache);
        var second = open(cache)) {
      var _ = readAtRandom(first);
      assertThat(readAtRandom(second)).isGreaterThan(10);
    }
    try (var third = open(cache)) {
      assertThat(readAtRandom(third)).isLessThan(3);
    }
  }
}
