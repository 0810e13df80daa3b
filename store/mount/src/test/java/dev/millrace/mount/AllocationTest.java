package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class AllocationTest {
  /// An empty file, to which the kernel flushes 9,000 bytes just after its size has been read.
  private static final class FlushedMeanwhile implements FileTree.Handle {
    long size;

    @Override
    public Entry stat() {
      size = 9000;
      return new Entry(Entry.Kind.FILE, 0, Instant.EPOCH, 0600, 1);
    }

    @Override
    public void resize(long sizeBytes) {
      size = sizeBytes;
    }

    @Override
    public void grow(long sizeBytes) {
      size = Math.max(size, sizeBytes);
    }

    @Override
    public void read(ByteBuffer target, long offset) {}

    @Override
    public void close() {}
  }

  @Test
  void allocatingSpaceKeepsTheWritesThatArriveMeanwhile() {
    var file = new FlushedMeanwhile();

    Allocation.apply(file, /* mode= */ 0, /* offset= */ 0, /* length= */ 5000, () -> 1 << 20);

    assertThat(file.size).isEqualTo(9000);
  }
}
