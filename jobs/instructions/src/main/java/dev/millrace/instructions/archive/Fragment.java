package dev.millrace.instructions.archive;

import dev.millrace.base.Check;
import dev.millrace.instructions.CrcCombination;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/// Describes a run of consecutive deflated blocks from one member (file) of a ZIP archive. Several
/// tasks can deflate different parts of a large file. Each describes its part with a fragment, and
/// the job's next stage joins the fragments to get the CRC and sizes for the member's headers.
///
/// @param dosTime the member's modification time in the time zone of the worker that read it. It is
///   passed on to the next stage so that the member's two headers agree
/// @param first whether this fragment begins the member
/// @param crc the CRC-32 of the fragment's uncompressed bytes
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

  boolean coversWholeMember() {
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
