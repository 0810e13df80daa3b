package dev.millrace.wire.catalog;

import dev.millrace.model.BucketName;
import dev.millrace.model.ChunkId;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.ChunkList;
import dev.millrace.wire.proto.ListCursor;
import dev.millrace.wire.proto.NamedVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Converts the values that occur in calls and responses, but not in the catalog's rows, to and
/// from protobuf messages. Decoding throws the same errors as [ValueCodec].
final class CallValueCodec {
  private CallValueCodec() {}

  static ChunkList chunks(Collection<ChunkId> chunks) {
    ChunkList.Builder message = ChunkList.newBuilder();
    for (ChunkId chunk : chunks) {
      message.addVolumeNumber(chunk.volumeNumber()).addLocal(chunk.local());
    }
    return message.build();
  }

  static List<ChunkId> chunks(ChunkList message) {
    int count = message.getLocalCount();
    if (message.getVolumeNumberCount() != count) {
      throw ValueCodec.corrupt("a list of chunks has columns of different length", null);
    }
    List<ChunkId> chunks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      chunks.add(new ChunkId(message.getVolumeNumber(i), message.getLocal(i)));
    }
    return chunks;
  }

  static ListCursor write(ListRequest.Cursor cursor) {
    ListCursor.Builder message = ListCursor.newBuilder().setKey(cursor.key());
    cursor.version().ifPresent(version -> message.setVersion(ValueCodec.write(version.value())));
    return message.build();
  }

  static ListRequest.Cursor read(ListCursor message) {
    return new ListRequest.Cursor(
        message.getKey(),
        message.hasVersion()
            ? Optional.of(ValueCodec.versionId(message.getVersion()))
            : Optional.empty());
  }

  static NamedVersion write(ObjectVersion version) {
    return NamedVersion.newBuilder()
        .setBucket(version.bucket().value())
        .setKey(version.key().value())
        .setRow(RowCodec.message(version))
        .build();
  }

  static ObjectVersion read(NamedVersion message) {
    return RowCodec.fromProto(
        new BucketName(message.getBucket()), new ObjectKey(message.getKey()), message.getRow());
  }

  static Answer.Listing write(ListPage page) {
    Answer.Listing.Builder message =
        Answer.Listing.newBuilder()
            .addAllCommonPrefixes(page.commonPrefixes())
            .putAllFolderMillis(page.folderMillis());
    for (Listed entry : page.entries()) {
      Answer.Listing.Listed.Builder listed =
          Answer.Listing.Listed.newBuilder()
              .setKey(entry.key().value())
              .setVersion(ValueCodec.write(entry.version().value()))
              .setCurrent(entry.current())
              .setNullVersion(entry.nullVersion())
              .setDeleteMarker(entry.deleteMarker())
              .setSizeBytes(entry.sizeBytes())
              .setEtag(entry.etag())
              .setCreatedMillis(entry.createdMillis());
      FileCodec.write(entry.file()).ifPresent(listed::setFile);
      entry.origin().map(ImportCodec::write).ifPresent(listed::setOrigin);
      entry
          .shared()
          .ifPresent(it -> listed.setSharedContent(it.id()).setSharedWithCurrent(it.current()));
      message.addEntries(listed);
    }
    page.next().map(CallValueCodec::write).ifPresent(message::setNext);
    return message.build();
  }

  static ListPage read(Answer.Listing message) {
    List<Listed> entries = new ArrayList<>(message.getEntriesCount());
    for (Answer.Listing.Listed listed : message.getEntriesList()) {
      entries.add(
          new Listed(
              new ObjectKey(listed.getKey()),
              ValueCodec.versionId(listed.getVersion()),
              listed.getCurrent(),
              listed.getDeleteMarker(),
              listed.getSizeBytes(),
              listed.getEtag(),
              listed.getCreatedMillis(),
              listed.hasFile() ? FileCodec.read(listed.getFile()) : FileAttributes.NONE,
              listed.getNullVersion(),
              listed.hasOrigin()
                  ? Optional.of(ImportCodec.read(listed.getOrigin()))
                  : Optional.empty(),
              Optional.of(listed.getSharedContent())
                  .filter(id -> !id.isEmpty())
                  .map(id -> new Listed.SharedContent(id, listed.getSharedWithCurrent()))));
    }
    return new ListPage(
        entries,
        message.getCommonPrefixesList(),
        message.hasNext() ? Optional.of(read(message.getNext())) : Optional.empty(),
        message.getFolderMillisMap());
  }
}
