package dev.millrace.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.FaultyTarget;
import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.Id128;
import dev.millrace.testkit.FuzzTarget;
import dev.millrace.wire.crypto.DataKey;
import dev.millrace.wire.crypto.SegmentCipher;
import java.util.Arrays;
import java.util.List;

/// The input is the file of a pack, as it is and with a correct parity. A reader gets the blob that
/// was stored, or nothing.
final class PackFuzzTest extends FuzzTarget {
  private static final byte[] BLOB = "the bytes of a blob".getBytes(UTF_8);
  private static final Pack PACK =
      new Pack(
          new Id128(1, 2),
          List.of(new Pack.Blob(new Id128(3, 4), 0, SegmentCipher.encryptedLength(BLOB.length))));

  private final BackupKey key = new BackupKey(DataKey.of(new byte[DataKey.BYTES]));

  @Override
  protected List<byte[]> samples() throws Exception {
    byte[] file = new byte[PACK.fileBytes()];
    key.packCipher(PACK.id()).encrypt(BLOB, 0, BLOB.length, file, 0);
    PackWriter.store(new Repository(new FaultyTarget(), key, List.of()), PACK, file, false);
    assertThat(read(file)).isTrue();
    return List.of(file, Arrays.copyOf(file, Parity.payloadBytes(file, file.length)));
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    read(input);
    byte[] completed = Arrays.copyOf(input, Parity.fileBytes(input.length));
    Parity.append(completed, input.length);
    read(completed);
  }

  private boolean read(byte[] file) {
    var target = new FaultyTarget();
    target.write(BackupTarget.MARKER, new byte[1], 1);
    target.write(Pack.file(PACK.id()), file, file.length);
    var reader = new PackReader(new Repository(target, key, List.of()));
    reader
        .readTableOfContents(PACK.id(), file.length)
        .ifPresent(table -> assertThat(table).isEqualTo(PACK));
    return reader
        .read(
            new BlobIndex.Selection(PACK.id(), PACK.fileBytes(), PACK.blobs()),
            (_, blob, length) -> assertThat(Arrays.copyOf(blob, length)).isEqualTo(BLOB))
        .isEmpty();
  }
}
