package dev.millrace.wire.volume;

import dev.millrace.base.Check;
import dev.millrace.wire.Crc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/// A volume's epoch as one of its *members* (the nodes that store the volume) knows it. Each write
/// carries an epoch, so that a member can reject a writer whose list of members is out of date. It
/// is stored in the `epoch` file in the volume's folder:
///
/// ```
///   0  u64  magic "MREPOCH1"
///   8  u64  number
///  16  u32  1 if the volume accepts writes, otherwise 0
///  20  u32  CRC32C of bytes 0 to 19
/// ```
///
/// @param number increases whenever the volume's catalog entry changes, such as its members or its
///   state
/// @param open whether the volume accepts writes that carry this epoch
public record VolumeEpoch(long number, boolean open) {
  /// The epoch of a volume that has no `epoch` file, because it predates epochs.
  public static final VolumeEpoch BEFORE_EPOCHS = new VolumeEpoch(0, true);

  public static final int ENCODED_BYTES = 24;

  private static final long MAGIC = 0x3148434F5045_524DL; // "MREPOCH1"
  private static final int CRC_OFFSET = 20;

  public VolumeEpoch {
    Check.that(number >= 0, "epoch %d", number);
  }

  public byte[] encode() {
    byte[] bytes = new byte[ENCODED_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(MAGIC).putLong(number).putInt(open ? 1 : 0).putInt(Crc.of(bytes, 0, CRC_OFFSET));
    return bytes;
  }

  /// Reads the file's bytes; empty when they are not as [#encode] writes them.
  public static Optional<VolumeEpoch> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    boolean intact =
        bytes.length == ENCODED_BYTES
            && in.getLong(0) == MAGIC
            && in.getInt(CRC_OFFSET) == Crc.of(bytes, 0, CRC_OFFSET);
    return intact
        ? Optional.of(new VolumeEpoch(in.getLong(8), in.getInt(16) == 1))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return (open ? "open" : "closed") + " in epoch " + number;
  }
}
