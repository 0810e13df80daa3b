package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.BucketName;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ImportOrigin;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.wire.proto.ImportOriginRow;
import dev.millrace.wire.proto.ObjectCommandRow;

/// Converts the catalog commands that import from another S3 server, and the record of where an
/// imported version came from, to and from Protocol Buffers messages.
final class ImportCodec {
  private ImportCodec() {}

  static ImportOriginRow write(ImportOrigin origin) {
    return ImportOriginRow.newBuilder()
        .setSource(origin.source())
        .setVersionId(origin.versionId())
        .setImportedMillis(origin.importedMillis())
        .setAmended(origin.amended())
        .build();
  }

  static ObjectCommandRow.Builder write(ObjectCommand.Import<?> command) {
    ObjectCommandRow.Builder row = ObjectCommandRow.newBuilder();
    return switch (command) {
      case ObjectCommand.ImportObject it ->
          row.setImportObject(
              write(it.bucket(), it.key(), it.id(), it.order())
                  .setStored(ValueCodec.write(it.stored()))
                  .setExactLock(it.exactLock()));
      case ObjectCommand.ImportMarker it ->
          row.setImportMarker(write(it.bucket(), it.key(), it.id(), it.order()));
      case ObjectCommand.Promote it ->
          row.setPromote(
              ObjectCommandRow.Promote.newBuilder()
                  .setRef(ValueCodec.write(it.ref()))
                  .setCurrent(ValueCodec.write(it.current().value())));
      case ObjectCommand.ImportDetails it -> {
        var message =
            ObjectCommandRow.ImportDetails.newBuilder().setRef(ValueCodec.write(it.ref()));
        DetailsCodec.write(ObjectDetails.NONE.withTags(it.tags()).with(it.lock()))
            .ifPresent(message::setDetails);
        yield row.setImportDetails(message);
      }
    };
  }

  private static ObjectCommandRow.Import.Builder write(
      BucketName bucket, ObjectKey key, VersionId id, ImportOrder order) {
    var row =
        ObjectCommandRow.Import.newBuilder()
            .setBucket(bucket.value())
            .setKey(key.value())
            .setId(ValueCodec.write(id.value()))
            .setSource(order.source())
            .setVersionId(order.versionId())
            .setModifiedMillis(order.modifiedMillis());
    order.current().ifPresent(current -> row.setCurrent(ValueCodec.write(current.value())));
    return row;
  }

  static ImportOrigin read(ImportOriginRow row) {
    return new ImportOrigin(
        row.getSource(), row.getVersionId(), row.getImportedMillis(), row.getAmended());
  }

  static ObjectCommand<?> read(ObjectCommandRow.Import row) {
    var bucket = new BucketName(row.getBucket());
    var key = new ObjectKey(row.getKey());
    var id = ValueCodec.versionId(row.getId());
    var order =
        new ImportOrder(
            row.getSource(),
            row.getVersionId(),
            row.getModifiedMillis(),
            optional(row.hasCurrent(), row.getCurrent(), ValueCodec::versionId));
    return row.hasStored()
        ? new ObjectCommand.ImportObject(
            bucket, key, id, order, ValueCodec.read(row.getStored()), row.getExactLock())
        : new ObjectCommand.ImportMarker(bucket, key, id, order);
  }

  static ObjectCommand.Promote read(ObjectCommandRow.Promote row) {
    return new ObjectCommand.Promote(
        ValueCodec.read(row.getRef()), ValueCodec.versionId(row.getCurrent()));
  }

  static ObjectCommand.ImportDetails read(ObjectCommandRow.ImportDetails row) {
    ObjectDetails details = DetailsCodec.read(row.getDetails());
    return new ObjectCommand.ImportDetails(
        ValueCodec.read(row.getRef()), details.tags(), details.lock());
  }
}
