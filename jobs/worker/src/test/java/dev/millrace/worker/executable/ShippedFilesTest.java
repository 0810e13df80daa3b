package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program.Shipped;
import dev.millrace.model.VersionId;
import dev.millrace.program.StoredFile;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShippedFilesTest {
  private static final int FILE_BYTES = 10;

  @TempDir private Path folder;
  private int fetched;

  private static Shipped tool(int number) {
    return new Shipped(
        "tool",
        new ObjectRef(
            BucketName.PROGRAMS,
            new ObjectKey("key"),
            Optional.of(new VersionId(new Id128(1, number)))));
  }

  private ShippedFiles.Hold hold(ShippedFiles files, int number) {
    return files.hold(
        List.of(tool(number)),
        _ ->
            new StoredFile() {
              @Override
              public long sizeBytes() {
                return FILE_BYTES;
              }

              @Override
              public void transferTo(long offset, long length, OutputStream sink) {
                fetched++;
                new PrintStream(sink, true, UTF_8).print("x".repeat(FILE_BYTES));
              }
            });
  }

  @Test
  void aCopyEndsWhenNoCommandHasUsedItForAWholePeriod() {
    var files = new ShippedFiles(folder, ShippedFiles.MAX_IDLE_BYTES);
    try (var _ = hold(files, 1)) {
      files.removeIdle();
      files.removeIdle();
    }
    files.removeIdle();
    assertThat(files.localPath(tool(1))).hasSize(FILE_BYTES);
    files.removeIdle();
    assertThat(folder).isEmptyDirectory();

    hold(files, 1).close();
    hold(files, 1).close();
    assertThat(fetched).isEqualTo(2);
    files.clear();
    assertThat(folder).doesNotExist();
  }

  @Test
  void theOldestUnusedCopiesMakeRoom() {
    var files = new ShippedFiles(folder, FILE_BYTES);
    try (var _ = hold(files, 1)) {
      IntStream.of(2, 3, 4).forEach(number -> hold(files, number).close());
    }
    assertThat(IntStream.of(1, 2, 3, 4).filter(it -> files.localPath(tool(it)).toFile().exists()))
        .containsExactly(1, 3, 4);
  }
}
