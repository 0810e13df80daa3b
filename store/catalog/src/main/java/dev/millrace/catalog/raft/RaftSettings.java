package dev.millrace.catalog.raft;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The configuration of Apache Ratis, the Raft library that replicates the catalog, with the reason
/// for each setting. Not all of Ratis' defaults are safe.
final class RaftSettings {
  /// The maximum size of a log entry, and therefore of a command. For comparison, the manifest of a
  /// 1 TiB file is about 3 MiB, and a job with 100,000 inputs about 10 MiB.
  static final int ENTRY_MAX_BYTES = (int) (16 * ByteUnits.MIB);

  /// The allowance for the fields that Ratis adds to an entry: term, index, client id and call id.
  static final int ENTRY_OVERHEAD_BYTES = (int) (64 * ByteUnits.KIB);

  /// Ratis keeps up to two segments on the heap.
  static final long SEGMENT_BYTES = ENTRY_MAX_BYTES + ByteUnits.MIB;

  private static final long PREALLOCATED_BYTES = 4 * ByteUnits.MIB;
  private static final long QUEUE_BYTES = 64 * ByteUnits.MIB;
  private static final int CACHED_SEGMENTS = 1;
  private static final int FIRST_ELECTION_MILLIS = 5;

  /// Practically forever. It turns off Ratis' reactions to a long pause of the process.
  static final TimeDuration PAUSE_MAX = TimeDuration.valueOf(365, TimeUnit.DAYS);

  private static final int RETRY_CACHE_SECONDS = 5;

  static {
    Check.that(
        ENTRY_MAX_BYTES + ENTRY_OVERHEAD_BYTES <= SEGMENT_BYTES, "an entry fits into a segment");
    Check.that(ENTRY_MAX_BYTES <= QUEUE_BYTES, "an entry fits into the queue");
  }

  private RaftSettings() {}

  static RaftProperties properties(Path raftFolder, long checkpointEntries) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(raftFolder.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, raftFolder.resolveSibling("raft-removed").toFile());
    configureLog(properties);
    configureSnapshots(properties, checkpointEntries);
    // Let a suspended server (SIGSTOP, a sleeping laptop) continue. By default, it shuts down
    // permanently after a pause of 60 seconds.
    RaftServerConfigKeys.setCloseThreshold(properties, PAUSE_MAX);
    // Each request includes the id of the last completed request, which Ratis then evicts from its
    // retry cache. This expiry removes the remaining cache entries.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(RETRY_CACHE_SECONDS, TimeUnit.SECONDS));
    return properties;
  }

  private static void configureLog(RaftProperties properties) {
    SizeInBytes entry = SizeInBytes.valueOf(ENTRY_MAX_BYTES + ENTRY_OVERHEAD_BYTES);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
    // Ratis requires the buffer to hold an entry plus its length and checksum.
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(entry.getSize() + ByteUnits.KIB));
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf(QUEUE_BYTES));
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(PREALLOCATED_BYTES));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
    // An entry counts only when it is on the disk.
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // Never continue after damage. LogExaminer has already removed any torn final write.
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // A separate entry for each commit index would double the size of the log.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
  }

  private static void configureSnapshots(RaftProperties properties, long checkpointEntries) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, checkpointEntries);
    RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
    // Skip the checkpoint at shutdown, to close quickly. The tables flush what they have, and the
    // log has the rest.
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
  }

  /// Configures a single voter. It needn't wait for others before electing itself, or step down
  /// after a pause, since nobody else could have been elected.
  static void configureSingleVoter(RaftProperties properties) {
    shortenFirstElection(properties);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, PAUSE_MAX);
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, PAUSE_MAX);
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, false);
    RaftConfigKeys.Rpc.setType(properties, new LocalRpcType());
  }

  static void shortenFirstElection(RaftProperties properties) {
    TimeDuration soon = TimeDuration.valueOf(FIRST_ELECTION_MILLIS, TimeUnit.MILLISECONDS);
    TimeDuration bitLater = TimeDuration.valueOf(2 * FIRST_ELECTION_MILLIS, TimeUnit.MILLISECONDS);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, soon);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, bitLater);
  }
}
