package dev.millrace.backup.snapshot;

import java.util.List;

/// The store's own record of the snapshots in a backup target. It is needed because the target
/// alone can't show that snapshots have disappeared, or that it was replaced by an older copy.
public interface KnownSnapshots {

  /// An implementation that knows no snapshots. It is used when the store's record is unavailable
  /// or doesn't apply, for example without a store, or if another store owns the target.
  KnownSnapshots NONE =
      new KnownSnapshots() {
        @Override
        public List<String> expected() {
          return List.of();
        }

        @Override
        public List<String> unsettled() {
          return List.of();
        }

        @Override
        public void markUnsettled(List<String> ids) {}

        @Override
        public void recordDeleted(List<String> ids) {}

        @Override
        public void recordStates(List<SnapshotState> states) {}
      };

  /// Returns the ids of the snapshots that should exist.
  List<String> expected();

  /// Returns the ids of the snapshots whose writing or deletion has started, so that they may or
  /// may not exist.
  List<String> unsettled();

  /// Marks snapshots as unsettled. Call it before writing or deleting them.
  void markUnsettled(List<String> ids);

  void recordDeleted(List<String> ids);

  /// Records the state of all the target's snapshots, oldest first.
  void recordStates(List<SnapshotState> states);
}
