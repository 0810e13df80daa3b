package dev.millrace.worker.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.program.StoredFile;
import dev.millrace.sandbox.os.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A container that can't run the sandbox usually has `/dev/shm` mounted with `noexec`, too.
@Tag("needs:sandbox")
final class MemoryInputsTest {
  private Path viewFolder;
  private MemoryInputs memory;

  private record Zeros(long sizeBytes, Optional<ErrorCode> failure) implements StoredFile {
    @Override
    public void transferTo(long offset, long length, OutputStream sink) {
      try {
        sink.write(new byte[(int) length]);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (failure.isPresent()) {
        throw new MillraceException(failure.get(), "input: it failed: try again");
      }
    }
  }

  @BeforeEach
  void open(@TempDir Path folder) {
    viewFolder = folder;
    memory = new MemoryInputs(Path.of("/dev/shm"), viewFolder, Views::randomName);
  }

  @AfterEach
  void close() {
    MemoryInputs.removeLeftovers(viewFolder);
  }

  private Optional<MemoryInputs.Copy> copy(long sizeBytes) {
    return memory.copy(Map.of("é.txt", new Zeros(sizeBytes, Optional.empty())), Optional::empty);
  }

  private Optional<MemoryInputs.Copy> copyFailing(ErrorCode code) {
    return memory.copy(Map.of("a", new Zeros(5, Optional.of(code))), Optional::empty);
  }

  private Path root() throws IOException {
    return Files.readSymbolicLink(viewFolder.resolve("memory"));
  }

  @Test
  void allCopiesTogetherAreBounded() {
    List<MemoryInputs.Copy> copies = new ArrayList<>();
    long most = MemoryInputs.MAX_TOTAL_BYTES / MemoryInputs.MAX_RUN_BYTES;
    for (int i = 0; i <= most; i++) {
      copy(MemoryInputs.MAX_RUN_BYTES).ifPresent(copies::add);
    }
    assertThat((long) copies.size()).isBetween(most / 2, most);

    assertThat(copies.getFirst().deleteFiles()).isTrue();
    assertThat(copy(MemoryInputs.MAX_RUN_BYTES)).isPresent();
  }

  @Test
  void theCopiesOfAKilledProcessAreRemoved() throws IOException {
    assertThat(copy(5).orElseThrow().folder().resolve("é.txt")).hasSize(5);
    Path root = root();

    MemoryInputs.removeLeftovers(viewFolder);

    assertThat(root).doesNotExist();
    assertThat(viewFolder).isEmptyDirectory();
  }

  @Test
  void aFailedCopyLeavesNothing() throws IOException {
    assertThat(copyFailing(ErrorCode.IO_ERROR)).isEmpty();
    assertThatThrownBy(() -> copyFailing(ErrorCode.CANCELLED)).hasMessageContaining("it failed");
    assertThat(root()).isEmptyDirectory();
  }

  @Test
  void anotherKindOfFileSystemIsNeverWrittenTo() {
    memory =
        new MemoryInputs(
            Path.of("/proc"),
            viewFolder,
            () -> {
              throw new AssertionError("it tried to create a folder");
            });
    assertThat(copy(5)).isEmpty();
  }

  @Test
  void aDeletedRootFailsItsRunsAndIsReplaced() throws IOException {
    MemoryInputs.Copy copy = copy(5).orElseThrow();
    copy.requireIntact();
    Path deleted = root();
    Folders.remove(deleted);

    assertThatThrownBy(copy::requireIntact).hasMessageContaining("another process deleted it");
    assertThat(copy.deleteFiles()).isFalse();
    assertThat(copy(5)).isPresent();
    assertThat(root()).isNotEqualTo(deleted).isDirectory();
  }
}
