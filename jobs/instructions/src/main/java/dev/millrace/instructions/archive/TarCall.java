package dev.millrace.instructions.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.model.FileAttributes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// Writes the part of a POSIX tar archive that corresponds to one *piece* (one task's range of the
/// input), as one Zstandard frame. A file's header belongs to the piece with its first byte, and
/// its padding to the piece with its last byte.
record TarCall(int level) implements Call {
  private static final int RECORD_BYTES = TarConstants.DEFAULT_RCDSIZE;
  private static final long MIN_PIECE_BYTES = 8 * ByteUnits.MIB;

  /// The amount of data compressed at a time. It is small, so that a task at a high compression
  /// level can let other tasks run in time.
  private static final int STEP_BYTES = (int) (128 * ByteUnits.KIB);

  @Override
  public Split split() {
    return new Split.Bytes(MIN_PIECE_BYTES);
  }

  @Override
  public boolean createsArchive() {
    return true;
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    var frame = new ZstdOutputStreamNoFinalizer(output, level);
    try (Closeable _ = frame::closeWithoutClosingParentStream) {
      frame.setChecksum(true);
      for (Segment segment : input.segments()) {
        write(input, segment, frame, context);
      }
    }
    return Bytes.EMPTY;
  }

  private static void write(
      PieceInput input, Segment segment, OutputStream tar, TaskContext context) throws IOException {
    Member member = Member.of(input, segment);
    byte[] buffer = context.buffer();
    // A symbolic link is stored as a file that contains its target. In tar, the target goes into
    // the header, and the entry has no content.
    if (segment.offset() == 0) {
      int targetBytes = member.isLink() ? input.readInput(segment, 0, buffer, 0, buffer.length) : 0;
      tar.write(header(member, new String(buffer, 0, targetBytes, UTF_8)));
    }
    for (long position = 0; !member.isLink() && position < segment.lengthBytes(); ) {
      int n = input.read(segment, position, buffer, 0, STEP_BYTES);
      tar.write(buffer, 0, n);
      position += n;
    }
    // Pad the end of a file to a whole 512-byte record. Two zero records end the archive.
    if (segment.offset() + segment.lengthBytes() == member.sizeBytes()) {
      int padding = member.isLink() ? 0 : Math.floorMod(-member.sizeBytes(), RECORD_BYTES);
      int trailer = segment.input() == context.inputCount() - 1 ? 2 * RECORD_BYTES : 0;
      tar.write(new byte[padding + trailer]);
    }
  }

  private static byte[] header(Member member, String linkTarget) throws IOException {
    byte type =
        member.isLink()
            ? TarConstants.LF_SYMLINK
            : member.isFolder() ? TarConstants.LF_DIR : TarConstants.LF_NORMAL;
    var entry = new TarArchiveEntry(member.name(), type);
    entry.setMode(member.mode() & FileAttributes.MODE_BITS);
    entry.setModTime(FileTime.from(member.modifiedSeconds(), TimeUnit.SECONDS));
    entry.setSize(member.isLink() ? 0 : member.sizeBytes());
    entry.setLinkName(linkTarget);
    var header = new ByteArrayOutputStream();
    // This stream passes each complete record on immediately. It is not closed, because closing
    // would fail without the file's contents.
    var tar = new TarArchiveOutputStream(header, RECORD_BYTES, UTF_8.name());
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
    tar.setAddPaxHeadersForNonAsciiNames(true);
    tar.putArchiveEntry(entry);
    return header.toByteArray();
  }
}
