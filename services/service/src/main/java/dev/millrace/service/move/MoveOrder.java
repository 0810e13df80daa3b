package dev.millrace.service.move;

import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.MoveOperations.OnConflict;
import dev.millrace.client.operation.MoveOperations.Renamed;
import dev.millrace.records.Kind;
import dev.millrace.records.move.Move;
import java.util.List;
import java.util.Optional;

/// A move that has begun and not ended, under its id.
///
/// @param untilMillis of the newest version that it has seen. A file that was first stored later is
///   the next user of the name, and stays
/// @param occupied whether any target had a file when it began
/// @param asked how many renames the caller has named. The files of the others are not counted
/// @param cutoff of the confirmed preview, if there was one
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
