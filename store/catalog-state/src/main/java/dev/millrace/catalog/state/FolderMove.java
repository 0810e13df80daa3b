package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Bucket;
import dev.millrace.model.Content;
import dev.millrace.model.Manifest;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.KeyMove;
import dev.millrace.model.catalog.ObjectCommand.MoveFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides a [MoveFolder] command. It finds the folder's files, and leaves their renaming to
/// [MoveRules]. The command doesn't list the files, so it is small, and can't miss one that was
/// added a moment earlier.
final class FolderMove {
  private final ObjectState state;
  private final MoveFolder command;
  private final Bucket bucket;

  FolderMove(ObjectState state, MoveFolder command) {
    this.state = state;
    this.command = command;
    this.bucket = state.bucket(command.bucket());
  }

  /// Returns the number of files moved.
  Integer decide(long lockCheckMillis) {
    // Two keys are enough to tell, because at most one of them is the folder's marker.
    if (keysUnder(command.to(), 2).stream().anyMatch(key -> !key.equals(command.to()))) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          describe(command.to()) + ": it isn't empty: nothing was moved; choose another name");
    }
    List<String> keys = keysUnder(command.from(), MoveFolder.FILES + 1);
    if (keys.size() > MoveFolder.FILES) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "%s: it has more than the %s files that can be renamed at once: use 'millrace mv'"
              .formatted(describe(command.from()), MoveFolder.FILES));
    }
    List<KeyMove> moves = new ArrayList<>();
    keys.forEach(key -> moves.add(move(new ObjectKey(key), moves.size())));
    state.records().add(new CatalogRecord.FolderRenamed(bucket.id(), command.from(), command.to()));
    var _ = new MoveRules(state, lockCheckMillis, bucket.name(), bucket.name(), moves).decide();
    return moves.size();
  }

  private KeyMove move(ObjectKey key, int index) {
    var file = (StoredVersion) state.find(bucket, key, Optional.empty()).orElseThrow();
    return new KeyMove.Current(
        key,
        new ObjectKey(command.to() + key.value().substring(command.from().length())),
        file.id(),
        command.copyId(index),
        command.markerId(index),
        file.stored().content() instanceof Content.Chunked(Manifest manifest)
            ? manifest.shortfall()
            : Optional.empty());
  }

  private List<String> keysUnder(String prefix, int limit) {
    List<String> keys = new ArrayList<>();
    try (CatalogView.RowCursor rows =
        state
            .rows()
            .view()
            .range(Table.OBJECTS, Keys.object(bucket.id(), prefix.getBytes(UTF_8)))) {
      for (; rows.valid() && keys.size() < limit; rows.next()) {
        byte[] row = rows.key();
        keys.add(new String(row, Keys.BUCKET_BYTES, row.length - Keys.BUCKET_BYTES, UTF_8));
      }
    }
    return keys;
  }

  private String describe(String prefix) {
    return "folder '" + Text.printable(bucket.name() + "/" + prefix) + "'";
  }
}
