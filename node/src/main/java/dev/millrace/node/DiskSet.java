package dev.millrace.node;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.home.Home;
import dev.millrace.home.HomeDisks;
import dev.millrace.home.HomeRights;
import dev.millrace.home.config.NodeConfig;
import dev.millrace.model.DiskInfo;
import dev.millrace.volumes.DiskStore;
import dev.millrace.volumes.Disks;
import dev.millrace.volumes.StoreOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the disks of a home, and adds new ones.
final class DiskSet {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSet.class);
  private static final long SEGMENT_BYTES = 256 * ByteUnits.MIB;

  private final Home home;
  private final NodeConfig config;
  private final IdSource ids;
  private final Clock clock;

  DiskSet(Home home, NodeConfig config, IdSource ids, Clock clock) {
    this.home = home;
    this.config = config;
    this.ids = ids;
    this.clock = clock;
  }

  /// Opens all disks. The home's own disk is created at the first start, and a configured disk when
  /// it is opened for the first time. After that every disk must exist, so that a disk that is not
  /// mounted is not taken for an empty one.
  ///
  /// In a cluster other nodes have the copies. There an empty folder becomes a new disk, and the
  /// node starts without another disk whose folder is missing.
  ///
  /// @param firstStart whether the home's own disk may be created
  Disks open(boolean firstStart) {
    List<DiskStore> stores = new ArrayList<>();
    boolean done = false;
    try {
      List<Path> known = HomeDisks.remembered(home);
      for (Path folder : HomeDisks.folders(home, config.disks())) {
        boolean own = folder.equals(home.firstDisk());
        boolean fresh = own ? firstStart : !known.contains(folder);
        if (!own && Files.isDirectory(folder)) {
          HomeRights.check(folder); // the home's own disk was checked with the home
        }
        if (!fresh && home.inCluster()) {
          reopen(folder, own).ifPresent(stores::add);
          continue;
        }
        stores.add(
            fresh
                ? DiskStore.openOrCreate(folder, home.node(), options(), ids, clock)
                : DiskStore.open(folder, home.node(), options(), ids, clock));
        if (fresh && !own) {
          HomeDisks.remember(home, folder);
        }
      }
      Disks disks = new Disks(stores);
      done = true;
      return disks;
    } finally {
      if (!done) {
        stores.forEach(DiskStore::close);
      }
    }
  }

  private Optional<DiskStore> reopen(Path folder, boolean own) {
    try {
      return Optional.of(DiskStore.open(folder, home.node(), options(), ids, clock));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_FILE) {
        throw e;
      }
      if (!own && !Files.isDirectory(folder)) {
        LOG.error("event=disk-missing reason=\"{}\"", e.getMessage());
        return Optional.empty();
      }
      LOG.warn("event=disk-empty path={}", folder);
      return Optional.of(DiskStore.openOrCreate(folder, home.node(), options(), ids, clock));
    }
  }

  /// Makes a disk for temporary copies of other nodes' chunks. Their volumes may be of any size.
  Disks scratch(Path folder) {
    StoreOptions options =
        new StoreOptions(ByteUnits.TIB, SEGMENT_BYTES, options().headRoomBytes());
    return new Disks(List.of(DiskStore.openOrCreate(folder, home.node(), options, ids, clock)));
  }

  /// Adds a disk and remembers it.
  DiskInfo add(Disks disks, String path) {
    Path folder = HomeDisks.made(path);
    DiskStore store = DiskStore.openOrCreate(folder, home.node(), options(), ids, clock);
    boolean done = false;
    try {
      disks.add(store);
      HomeDisks.remember(home, folder);
      done = true;
      return store.info();
    } finally {
      if (!done) {
        store.close();
      }
    }
  }

  private StoreOptions options() {
    long headRoomBytes =
        config.headRoomBytes() > 0 ? config.headRoomBytes() : StoreOptions.DEFAULT_HEAD_ROOM;
    return new StoreOptions(
        config.volumeBytes(), Math.min(SEGMENT_BYTES, config.volumeBytes()), headRoomBytes);
  }
}
