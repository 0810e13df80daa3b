package dev.millrace.files.move;

import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.MoveOperations.OnConflict;
import dev.millrace.client.operation.MoveOperations.Renamed;
import dev.millrace.records.Kind;
import dev.millrace.records.move.Move;
import java.util.List;
import java.util.Optional;

/// The record of a move that is in progress, keyed by the move's id.
///
/// @param untilMillis the time of the newest version that the move saw. A file first stored after
///   that is a new file that reuses the name, and isn't moved
/// @param occupied whether any target already had a file when the move started
/// @param asked the number of renames that the caller requested. Files moved by the additional
///   renames aren't counted
/// @param cutoff the cutoff of the confirmed preview, if there was one
record MoveOrder(
    String account,
    String address,
    List<Renamed> renames,
    Optional<OnConflict> onConflict,
    boolean leaveRights,
    long untilMillis,
    boolean occupied,
    int asked,
    Optional<Long> cutoff) {
  static final Kind<MoveOrder> KIND = new Kind<>("move", MoveOrder.class, Kind.Access.NONE);

  Move by(Caller caller) {
    return new Move(
        caller, renames, leaveRights, onConflict.equals(Optional.of(OnConflict.SKIP)), cutoff);
  }
}
