package dev.millrace.worker.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ByteUnits;
import dev.millrace.mount.BlockCache;
import dev.millrace.mount.Mount;
import dev.millrace.mount.MountPoint;
import dev.millrace.program.StoredFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectReadsTest implements StoredFile {
  private static final long LARGE = DirectReads.MIN_BYTES;
  private static final int READ_BYTES = (int) (128 * ByteUnits.KIB);

  private final AtomicLong fetchesOfStart = new AtomicLong();

  @Override
  public long sizeBytes() {
    return LARGE;
  }

  @Override
  public void transferTo(long offset, long length, OutputStream sink) {
    fetchesOfStart.addAndGet(offset == 0 ? 1 : 0);
    try {
      sink.write(new byte[(int) length]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void smallCompressedAndOftenScannedFilesUseThePageCache() {
    DirectReads reads = new DirectReads();
    assertThat(reads.shouldBypassCache("a.csv", LARGE - 1)).isFalse();
    assertThat(reads.shouldBypassCache("a.csv.GZ", LARGE)).isFalse();

    reads.count("a.csv", LARGE);
    assertThat(reads.shouldBypassCache("a.csv", LARGE)).isTrue();
    reads.count("a.csv", LARGE);
    assertThat(reads.shouldBypassCache("a.csv", LARGE)).isFalse();
    assertThat(reads.shouldBypassCache("b.csv", LARGE)).isTrue();
  }

  @Test
  @Tag("needs:fuse")
  void onlyTheEnginesInputsBypassThePageCache(@TempDir Path folder) throws IOException {
    BlockCache cache = new BlockCache(8 * ByteUnits.MIB);
    try (View ofCommand = new View(Map.of("a.csv", this), cache);
        View ofEngine = new View(Map.of(), cache)) {
      ofEngine.fill(Map.of("a.csv", this));
      assertThat(fetchesForTwoReads(ofCommand, folder.resolve("command"))).isEqualTo(1);
      assertThat(fetchesForTwoReads(ofEngine, folder.resolve("engine"))).isEqualTo(2);
    }
  }

  private long fetchesForTwoReads(View view, Path folder) throws IOException {
    fetchesOfStart.set(0);
    try (Mount _ = Mount.start(view, new MountPoint(folder), Mount.Use.READING, _ -> {});
        FileChannel file = FileChannel.open(folder.resolve("a.csv"))) {
      for (int i = 0; i < 2; i++) {
        assertThat(file.read(ByteBuffer.allocate(READ_BYTES), 0)).isEqualTo(READ_BYTES);
      }
    }
    return fetchesOfStart.get();
  }
}
