package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.KeyMove;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.wire.proto.Id;
import dev.millrace.wire.proto.ObjectCommandRow;
import java.util.Optional;

/// Converts an [ObjectCommand.Move], the catalog command that renames keys, to and from protobuf. A
/// key is moved either with all its versions (`KeyMove.Whole`), or by copying only its current
/// version (`KeyMove.Current`). Both use the same message, and only the second sets `copy`.
///
/// The field `marker` is the id for a delete marker. In a `Whole` move, that marker deletes the
/// file that is replaced at the destination. In a `Current` move, it deletes the old name.
final class MoveCodec {
  private MoveCodec() {}

  static ObjectCommandRow.Move.Builder write(ObjectCommand.Move move) {
    var row =
        ObjectCommandRow.Move.newBuilder().setFrom(move.from().value()).setTo(move.to().value());
    move.keys().forEach(key -> row.addKeys(write(key)));
    return row;
  }

  private static ObjectCommandRow.Move.Key.Builder write(KeyMove key) {
    var row =
        ObjectCommandRow.Move.Key.newBuilder()
            .setFrom(key.from().value())
            .setTo(key.to().value())
            .setNewest(write(key.newest()));
    switch (key) {
      case KeyMove.Whole whole ->
          whole
              .replaced()
              .ifPresent(it -> row.setReplaced(write(it.current())).setMarker(write(it.marker())));
      case KeyMove.Current current -> {
        row.setCopy(write(current.copy())).setMarker(write(current.marker()));
        current.shortfall().ifPresent(it -> row.setShortfall(ValueCodec.write(it)));
      }
    }
    return row;
  }

  static ObjectCommandRow.MoveFolder.Builder write(ObjectCommand.MoveFolder move) {
    return ObjectCommandRow.MoveFolder.newBuilder()
        .setBucket(move.bucket().value())
        .setFrom(move.from())
        .setTo(move.to())
        .setFirstId(write(move.firstId()));
  }

  static ObjectCommand.MoveFolder read(ObjectCommandRow.MoveFolder row) {
    return new ObjectCommand.MoveFolder(
        new BucketName(row.getBucket()),
        row.getFrom(),
        row.getTo(),
        ValueCodec.versionId(row.getFirstId()));
  }

  private static Id write(VersionId id) {
    return ValueCodec.write(id.value());
  }

  static ObjectCommand.Move read(ObjectCommandRow.Move row) {
    return new ObjectCommand.Move(
        new BucketName(row.getFrom()),
        new BucketName(row.getTo()),
        row.getKeysList().stream().map(MoveCodec::read).toList());
  }

  private static KeyMove read(ObjectCommandRow.Move.Key row) {
    var from = new ObjectKey(row.getFrom());
    var to = new ObjectKey(row.getTo());
    VersionId newest = ValueCodec.versionId(row.getNewest());
    if (row.hasCopy()) {
      return new KeyMove.Current(
          from,
          to,
          newest,
          ValueCodec.versionId(row.getCopy()),
          ValueCodec.versionId(row.getMarker()),
          optional(row.hasShortfall(), row.getShortfall(), ValueCodec::read));
    }
    return new KeyMove.Whole(
        from,
        to,
        newest,
        row.hasReplaced()
            ? Optional.of(
                new KeyMove.Replaced(
                    ValueCodec.versionId(row.getReplaced()), ValueCodec.versionId(row.getMarker())))
            : Optional.empty());
  }
}
