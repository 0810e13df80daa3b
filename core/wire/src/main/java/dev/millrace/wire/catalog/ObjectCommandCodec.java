package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.ObjectCondition;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.ObjectCommandRow;
import java.util.TreeMap;

/// Converts the catalog commands for S3 features ([ObjectCommand]) and their results to and from
/// Protocol Buffers messages, on behalf of [CommandCodec] and [ResultCodec].
final class ObjectCommandCodec {
  /// Encodes the outcome of a `Delete`, which is an enum. The protobuf message for results
  /// (`Answer`) carries the constant's number in its general-purpose `count` field.
  private static final ResultEncoding<ObjectCommand.Deletion> DELETION =
      new ResultEncoding<>(
          Answer.KindCase.COUNT,
          (answer, deletion) -> answer.setCount(deletion.number()),
          answer -> ObjectCommand.Deletion.ofNumber(answer.getCount()));

  private ObjectCommandCodec() {}

  /// Returns the encoding of the command's result: a bucket, a stored version, nothing (`DONE`), or
  /// the outcome of a deletion.
  static ResultEncoding<?> encoding(ObjectCommand<?> command) {
    return switch (command) {
      case ObjectCommand.MakeBucket _, ObjectCommand.Configure _ -> ResultEncoding.BUCKET;
      case ObjectCommand.Put _, ObjectCommand.Amend _, ObjectCommand.ImportObject _ ->
          ResultEncoding.STORED;
      case ObjectCommand.ImportMarker _,
          ObjectCommand.Promote _,
          ObjectCommand.ImportDetails _,
          ObjectCommand.Move _ ->
          ResultEncoding.DONE;
      case ObjectCommand.MoveFolder _ -> ResultEncoding.COUNT;
      case ObjectCommand.Delete _ -> DELETION;
    };
  }

  static ObjectCommandRow.Builder write(ObjectCommand<?> command) {
    ObjectCommandRow.Builder row = ObjectCommandRow.newBuilder();
    return switch (command) {
      case ObjectCommand.MakeBucket make ->
          row.setMakeBucket(
              ObjectCommandRow.MakeBucket.newBuilder()
                  .setName(make.name().value())
                  .setPolicy(ValueCodec.write(make.policy()))
                  .setSettings(DetailsCodec.write(make.settings())));
      case ObjectCommand.Configure configure ->
          row.setConfigure(
              ObjectCommandRow.Configure.newBuilder()
                  .setName(configure.name().value())
                  .setExpected(DetailsCodec.write(configure.expected()))
                  .setNext(DetailsCodec.write(configure.next())));
      case ObjectCommand.Put put -> row.setPut(write(put));
      case ObjectCommand.MoveFolder move -> row.setMoveFolder(MoveCodec.write(move));
      case ObjectCommand.Move move -> row.setMove(MoveCodec.write(move));
      case ObjectCommand.Import<?> step -> ImportCodec.write(step);
      case ObjectCommand.Delete delete ->
          row.setDelete(
              ObjectCommandRow.Delete.newBuilder()
                  .setRef(ValueCodec.write(delete.ref()))
                  .setMarker(ValueCodec.write(delete.marker().value()))
                  .setCondition(write(delete.condition()))
                  .setBypassGovernance(delete.bypassGovernance()));
      case ObjectCommand.Amend amend ->
          row.setAmend(write(amend.amendment()).setRef(ValueCodec.write(amend.ref())));
    };
  }

  private static ObjectCommandRow.Put.Builder write(ObjectCommand.Put put) {
    ObjectCommandRow.Put.Builder row =
        ObjectCommandRow.Put.newBuilder()
            .setBucket(put.bucket().value())
            .setKey(put.key().value())
            .setId(ValueCodec.write(put.id().value()))
            .setStored(ValueCodec.write(put.stored()))
            .setCondition(write(put.condition()))
            .setRestores(put.restores());
    put.source().map(ValueCodec::write).ifPresent(row::setSource);
    return row;
  }

  private static ObjectCommandRow.Condition.Builder write(ObjectCondition condition) {
    ObjectCommandRow.Condition.Builder row = ObjectCommandRow.Condition.newBuilder();
    condition.match().ifPresent(row::setMatch);
    condition.noneMatch().ifPresent(row::setNoneMatch);
    condition.sizeBytes().ifPresent(row::setSizeBytes);
    condition.modifiedSeconds().ifPresent(row::setModifiedSeconds);
    return row;
  }

  /// Encodes a change to an existing version's tags, ACL or object lock.
  private static ObjectCommandRow.Amend.Builder write(Amendment amendment) {
    ObjectCommandRow.Amend.Builder row = ObjectCommandRow.Amend.newBuilder();
    return switch (amendment) {
      case Amendment.Tags tags ->
          row.setTags(
              ObjectCommandRow.Amend.Tags.newBuilder().putAllTags(new TreeMap<>(tags.tags())));
      case Amendment.Acl acl -> row.setAcl(acl.acl());
      case Amendment.LegalHold hold -> row.setLegalHold(hold.on());
      case Amendment.Retain retain -> {
        var message =
            ObjectCommandRow.Amend.Retain.newBuilder()
                .setBypassGovernance(retain.bypassGovernance());
        retain.retention().map(DetailsCodec::write).ifPresent(message::setRetention);
        yield row.setRetain(message);
      }
    };
  }

  /// Decodes a command. Protobuf reports a kind of command that it doesn't know as `KIND_NOT_SET`,
  /// which therefore means that a newer release wrote the message.
  static ObjectCommand<?> read(ObjectCommandRow row) {
    return switch (row.getKindCase()) {
      case MAKE_BUCKET ->
          new ObjectCommand.MakeBucket(
              new BucketName(row.getMakeBucket().getName()),
              ValueCodec.read(row.getMakeBucket().getPolicy()),
              DetailsCodec.read(row.getMakeBucket().getSettings()));
      case CONFIGURE ->
          new ObjectCommand.Configure(
              new BucketName(row.getConfigure().getName()),
              DetailsCodec.read(row.getConfigure().getExpected()),
              DetailsCodec.read(row.getConfigure().getNext()));
      case PUT -> read(row.getPut());
      case DELETE ->
          new ObjectCommand.Delete(
              ValueCodec.read(row.getDelete().getRef()),
              ValueCodec.versionId(row.getDelete().getMarker()),
              read(row.getDelete().getCondition()),
              row.getDelete().getBypassGovernance());
      case AMEND ->
          new ObjectCommand.Amend(ValueCodec.read(row.getAmend().getRef()), read(row.getAmend()));
      case IMPORT_OBJECT -> ImportCodec.read(row.getImportObject());
      case IMPORT_MARKER -> ImportCodec.read(row.getImportMarker());
      case MOVE_FOLDER -> MoveCodec.read(row.getMoveFolder());
      case MOVE -> MoveCodec.read(row.getMove());
      case PROMOTE -> ImportCodec.read(row.getPromote());
      case IMPORT_DETAILS -> ImportCodec.read(row.getImportDetails());
      case KIND_NOT_SET -> throw ValueCodec.newerReleaseError("a command");
    };
  }

  private static ObjectCommand.Put read(ObjectCommandRow.Put row) {
    return new ObjectCommand.Put(
        new BucketName(row.getBucket()),
        new ObjectKey(row.getKey()),
        ValueCodec.versionId(row.getId()),
        ValueCodec.read(row.getStored()),
        read(row.getCondition()),
        optional(row.hasSource(), row.getSource(), ValueCodec::read),
        row.getRestores());
  }

  private static ObjectCondition read(ObjectCommandRow.Condition row) {
    return new ObjectCondition(
        optional(row.hasMatch(), row.getMatch()),
        optional(row.hasNoneMatch(), row.getNoneMatch()),
        optional(row.hasSizeBytes(), row.getSizeBytes()),
        optional(row.hasModifiedSeconds(), row.getModifiedSeconds()));
  }

  private static Amendment read(ObjectCommandRow.Amend row) {
    return switch (row.getKindCase()) {
      case TAGS -> new Amendment.Tags(row.getTags().getTagsMap());
      case ACL -> new Amendment.Acl(row.getAcl());
      case LEGAL_HOLD -> new Amendment.LegalHold(row.getLegalHold());
      case RETAIN ->
          new Amendment.Retain(
              optional(
                  row.getRetain().hasRetention(),
                  row.getRetain().getRetention(),
                  DetailsCodec::read),
              row.getRetain().getBypassGovernance());
      case KIND_NOT_SET -> throw ValueCodec.newerReleaseError("a change to a version");
    };
  }
}
