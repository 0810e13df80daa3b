package dev.millrace.instructions.archive;

import dev.millrace.model.EntryNames;
import dev.millrace.model.FileAttributes;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import java.time.Instant;

/// A file, folder or symbolic link in an archive.
///
/// @param name ends with `/` for a folder
/// @param mode the type and the permissions, as in `st_mode` of POSIX
/// @param modifiedSeconds since 1970
record Member(String name, int mode, long modifiedSeconds, long sizeBytes) {
  private static final int TYPE_BITS = 0170000;
  private static final int FILE = 0100000;
  private static final int FOLDER = 0040000;
  private static final int LINK = 0120000;

  /// The maximum length of a link target. No system can create a link to a longer path, so such a
  /// link is archived as a regular file.
  private static final int MAX_LINK_BYTES = 4096;

  /// Returns the archive member for the input that contains the segment.
  static Member of(PieceInput input, Segment segment) {
    FileAttributes file = input.attributes(segment);
    long sizeBytes = input.inputBytes(segment);
    long seconds = file.modified().orElse(Instant.EPOCH).getEpochSecond();
    String name = EntryNames.FAITHFUL.safe(segment.label());
    if (name.endsWith("/") && sizeBytes == 0) {
      return new Member(name, FOLDER | 0755, seconds, 0);
    }
    int mode =
        file.link() && sizeBytes <= MAX_LINK_BYTES ? LINK | 0777 : FILE | file.mode().orElse(0644);
    return new Member(name.endsWith("/") ? name + "_" : name, mode, seconds, sizeBytes);
  }

  boolean isFolder() {
    return (mode & TYPE_BITS) == FOLDER;
  }

  boolean isLink() {
    return (mode & TYPE_BITS) == LINK;
  }
}
