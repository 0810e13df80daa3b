package dev.millrace.instructions.archive;

import dev.millrace.base.Check;
import dev.millrace.instructions.CrcCombination;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/// Consecutive deflated blocks of one member of a ZIP archive.
///
/// @param dosTime the member's time by the clock of the worker that read it. It travels along, so
///   that both headers of the member agree
/// @param first whether it begins the member
/// @param crc of its `plainBytes`
record Fragment(
    Member member, int dosTime, boolean first, int crc, long plainBytes, long deflatedBytes) {
  static Fragment readFrom(DataInput in) throws IOException {
    var member = new Member(in.readUTF(), in.readInt(), in.readLong(), in.readLong());
    return new Fragment(
        member, in.readInt(), in.readBoolean(), in.readInt(), in.readLong(), in.readLong());
  }

  void writeTo(DataOutput out) throws IOException {
    out.writeUTF(member.name());
    out.writeInt(member.mode());
    out.writeLong(member.modifiedSeconds());
    out.writeLong(member.sizeBytes());
    out.writeInt(dosTime);
    out.writeBoolean(first);
    out.writeInt(crc);
    out.writeLong(plainBytes);
    out.writeLong(deflatedBytes);
  }

  boolean whole() {
    return plainBytes == member.sizeBytes();
  }

  Fragment followedBy(Fragment next) {
    Check.that(!next.first, "a member ends after %d of %d bytes", plainBytes, member.sizeBytes());
    return new Fragment(
        member,
        dosTime,
        first,
        CrcCombination.CRC32.combine(crc, next.crc, next.plainBytes),
        plainBytes + next.plainBytes,
        deflatedBytes + next.deflatedBytes);
  }
}
