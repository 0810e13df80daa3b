package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.FileAttributes;
import dev.millrace.wire.proto.FileKindRow;
import dev.millrace.wire.proto.FileRow;
import java.time.Instant;
import java.util.Optional;

/// Converts a version's file attributes to and from a Protocol Buffers message. Reading a kind of
/// file that only a newer release knows throws an error with the code HOME_VERSION.
public final class FileCodec {
  private FileCodec() {}

  /// Returns the row, or nothing when no attributes are known.
  public static Optional<FileRow> write(FileAttributes file) {
    return file.equals(FileAttributes.NONE) ? Optional.empty() : Optional.of(message(file));
  }

  public static FileRow message(FileAttributes file) {
    FileRow.Builder row =
        FileRow.newBuilder()
            .setKind(
                switch (file.kind()) {
                  case FILE -> FileKindRow.FILE_KIND_FILE;
                  case LINK -> FileKindRow.FILE_KIND_LINK;
                })
            .setSparse(file.sparse());
    file.modified()
        .ifPresent(
            time -> row.setModifiedSeconds(time.getEpochSecond()).setModifiedNanos(time.getNano()));
    file.mode().ifPresent(row::setMode);
    return row.build();
  }

  public static FileAttributes read(FileRow row) {
    return new FileAttributes(
        switch (row.getKind()) {
          case FILE_KIND_FILE -> FileAttributes.Kind.FILE;
          case FILE_KIND_LINK -> FileAttributes.Kind.LINK;
          case FILE_KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw ValueCodec.newerReleaseError("a file's kind");
        },
        row.hasModifiedSeconds()
            ? Optional.of(Instant.ofEpochSecond(row.getModifiedSeconds(), row.getModifiedNanos()))
            : Optional.empty(),
        optional(row.hasMode(), row.getMode()),
        row.getSparse());
  }
}
