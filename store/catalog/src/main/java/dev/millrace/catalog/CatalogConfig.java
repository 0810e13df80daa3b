package dev.millrace.catalog;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;

/// What a catalog needs to know.
///
/// @param folder holds everything; made when it isn't there
/// @param self this node, as it is named among the masters
/// @param voters who they are, and so what of their record may be deleted
/// @param freeReserveBytes free disk space that ordinary commands leave; deletes may use it up to
///   what the log and the tables need for their own maintenance, and a file of up to 32 MiB keeps
///   that in case other programs fill the disk. With [#DEFAULT_FREE_RESERVE] 256 MiB, but never
///   more than an eighth of the disk
/// @param checkpointEntries take a checkpoint after this many log entries
/// @param checkpointBytes … or after this many bytes of them
/// @param checkpointInterval … or after this time, when there was any entry
/// @param onApplied called after the tables have changed; must not block
public record CatalogConfig(
    Path folder,
    NodeId self,
    Voters voters,
    Clock clock,
    IdSource ids,
    long freeReserveBytes,
    long checkpointEntries,
    long checkpointBytes,
    Duration checkpointInterval,
    Runnable onApplied) {
  /// Who votes on what is in the log.
  public enum Voters {
    /// This node votes alone, without a port. What Ratis recorded of voters is deleted at each
    /// start: it is known, and has no checksum.
    EMBEDDED,
    /// The nodes that the folder names vote. Their record is kept, and so is every vote that was
    /// cast.
    RECORDED
  }

  public static final long DEFAULT_FREE_RESERVE = -1;

  private static final long DEFAULT_CHECKPOINT_ENTRIES = 100_000;
  private static final long DEFAULT_CHECKPOINT_BYTES = 256 * ByteUnits.MIB;

  public CatalogConfig {
    Check.that(freeReserveBytes >= DEFAULT_FREE_RESERVE, "reserve of %d bytes", freeReserveBytes);
    Check.that(checkpointEntries > 0, "checkpoint after %d entries", checkpointEntries);
    Check.that(checkpointBytes > 0, "checkpoint after %d bytes", checkpointBytes);
  }

  /// The default configuration of a node that is its only master.
  public static CatalogConfig embedded(Path folder, NodeId self, Clock clock, IdSource ids) {
    return new CatalogConfig(
        folder,
        self,
        Voters.EMBEDDED,
        clock,
        ids,
        DEFAULT_FREE_RESERVE,
        DEFAULT_CHECKPOINT_ENTRIES,
        DEFAULT_CHECKPOINT_BYTES,
        Duration.ofMinutes(10),
        () -> {});
  }

  /// Returns this configuration for a master of a cluster.
  public CatalogConfig withRecordedVoters() {
    return with(Voters.RECORDED, onApplied);
  }

  /// Returns this configuration with a listener for changes.
  public CatalogConfig notifying(Runnable listener) {
    return with(voters, listener);
  }

  private CatalogConfig with(Voters newVoters, Runnable listener) {
    return new CatalogConfig(
        folder,
        self,
        newVoters,
        clock,
        ids,
        freeReserveBytes,
        checkpointEntries,
        checkpointBytes,
        checkpointInterval,
        listener);
  }
}
