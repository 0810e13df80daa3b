package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.RecordChange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FreeSpaceTest {
  @TempDir Path folder;

  @Test
  void aSmallDiskKeepsAnEighthAndALargeOneAFixedReserve() {
    assertThat(FreeSpace.reserveOf(400 * ByteUnits.MIB)).isEqualTo(50 * ByteUnits.MIB);
    assertThat(FreeSpace.reserveOf(2 * ByteUnits.GIB)).isEqualTo(256 * ByteUnits.MIB);
    assertThat(FreeSpace.reserveOf(4 * ByteUnits.TIB)).isEqualTo(256 * ByteUnits.MIB);
  }

  @Test
  void aCheckpointNeedsRoomForWhatTheTablesHaveInMemory() throws Exception {
    long free = Files.getFileStore(folder).getUsableSpace();
    FreeSpace plenty = new FreeSpace(folder, 0, () -> 0);
    plenty.admitCheckpoint(ByteUnits.TIB);
    FreeSpace none = new FreeSpace(folder, 4 * free + 4 * ByteUnits.GIB, () -> 0);
    assertThat(none.enoughForCheckpoint(0)).isFalse();
    assertThatThrownBy(() -> none.admitCheckpoint(0))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL))
        .hasMessageContaining("free space on this disk");
  }

  @Test
  void whatTheTablesHaveInMemoryIsKeptFromDeletesToo() throws Exception {
    long free = Files.getFileStore(folder).getUnallocatedSpace();
    CatalogCommand.Touch delete = new CatalogCommand.Touch(Optional.of("one that frees"));
    new FreeSpace(folder, 2 * free, () -> 0).admit(delete);
    FreeSpace full = new FreeSpace(folder, 8 * free, () -> Long.MAX_VALUE);
    assertThatThrownBy(() -> full.admit(delete))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
  }

  @Test
  void smallChangesOfRecordsGoOnWhenTheDiskIsFull() throws Exception {
    FreeSpace full = new FreeSpace(folder, 2 * Files.getFileStore(folder).getTotalSpace(), () -> 0);
    full.admit(writing(1000));
    assertThatThrownBy(() -> full.admit(writing(100_000)))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
  }

  private static CatalogCommand<?> writing(int bytes) {
    return new CatalogCommand.ChangeRecords(
        List.of(RecordChange.put("session", "a", Bytes.copyOf(new byte[bytes]))));
  }

  @Test
  void theReserveIsTakenAndGivenBackWhenItIsNeeded() throws Exception {
    Path reserve = folder.resolve("reserve");
    FreeSpace space = new FreeSpace(folder, 40 * ByteUnits.MIB, () -> 0);
    space.restoreReserve();
    assertThat(Files.size(reserve)).isEqualTo(10 * ByteUnits.MIB);
    space.makeRoomToStart();
    assertThat(Files.size(reserve)).isEqualTo(10 * ByteUnits.MIB);
    assertThat(space.reserveReleased()).isFalse();

    long free = Files.getFileStore(folder).getUnallocatedSpace();
    FreeSpace full = new FreeSpace(folder, 8 * free, () -> Long.MAX_VALUE);
    assertThatThrownBy(() -> full.admit(new CatalogCommand.Touch(Optional.of("one that frees"))))
        .isInstanceOf(MillraceException.class);
    assertThat(reserve).isEmptyFile();
    assertThat(full.reserveReleased()).isTrue();
    full.allocateReserveAtShutdown();
    assertThat(Files.size(reserve)).isEqualTo(32 * ByteUnits.MIB);
  }
}
