package dev.millrace.home.config;

import dev.millrace.cluster.alert.AlertChannel;
import dev.millrace.model.task.Resources;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings of a node, as [ConfigKey] lists them.
///
/// @param apiHost the address that `up` binds to
/// @param apiPort 0 for any free port
/// @param disks further folders for volumes, in addition to the home's own
/// @param headRoomBytes kept free on every disk; 0 for the default share of the disk
/// @param volumeBytes a volume is sealed at this size
/// @param slots tasks that run at the same time; 0 for as many as suit the machine
/// @param capacity what commands may reserve; 0 for what the machine has
/// @param scratchFolder absent for the home
/// @param sandboxFolders folders that commands can read
/// @param environmentCacheBytes the most that unused copies of environments may take
/// @param scrubEvery every chunk is verified once in this time
/// @param scrubBytesPerSecond the rate of scrubbing
/// @param keepResults how long objects in `.results` and `.inputs` are kept
/// @param backupEvery the interval at which the catalog's log is copied into volumes while it
///   changes
/// @param storeSettings the values of the [StoreSettings] that are set, by their keys
public record NodeConfig(
    String apiHost,
    int apiPort,
    List<Path> disks,
    long headRoomBytes,
    long volumeBytes,
    int slots,
    Resources capacity,
    Optional<Path> scratchFolder,
    List<Path> sandboxFolders,
    long environmentCacheBytes,
    Duration scrubEvery,
    long scrubBytesPerSecond,
    Duration keepResults,
    Duration backupEvery,
    ClusterConfig cluster,
    SiteConfig web,
    List<AlertChannel> alerts,
    Map<String, String> storeSettings) {
  public NodeConfig {
    disks = List.copyOf(disks);
    alerts = List.copyOf(alerts);
    sandboxFolders = List.copyOf(sandboxFolders);
  }

  /// The address that people should use once `millrace up` runs with these settings on one machine.
  public URI publicUrl() {
    return web.site().publicUrl(apiHost, apiPort);
  }

  /// Returns the address that people should use for the S3 endpoint. A free port is not known in
  /// advance, so the usual one stands for it.
  public URI s3Url() {
    int port = web.s3().port().orElse(0);
    return web.s3Url(apiHost, port == 0 ? S3Config.USUAL_PORT : port);
  }
}
