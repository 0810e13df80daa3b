package dev.millrace.recovery;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ChunkId;
import dev.millrace.volumes.Disks;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.seal.Recovery;
import dev.millrace.wire.seal.RecoveryCodec;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the recovery headers of all chunks.
final class ChunkScan {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkScan.class);

  private final Disks disks;
  private final RecoveryCodec codec;

  ChunkScan(Disks disks, RecoveryCodec codec) {
    this.disks = disks;
    this.codec = codec;
  }

  /// The versions of some buckets, assembled from their chunks.
  Salvage.Result salvage(Predicate<BucketName> wanted) {
    Salvage salvage = new Salvage();
    @Nullable ChunkId after = null;
    while (true) {
      List<ChunkId> page = disks.chunks(after, Limits.PAGE_ENTRIES);
      for (ChunkId chunk : page) {
        add(salvage, chunk, wanted);
      }
      if (page.size() < Limits.PAGE_ENTRIES) {
        return salvage.result();
      }
      after = page.getLast();
    }
  }

  /// The complete copies of the catalog.
  List<CatalogCopy> copies() {
    return salvage(BucketName.CATALOG::equals).complete().stream()
        .flatMap(copy -> CatalogCopy.of(copy).stream())
        .toList();
  }

  /// Adds a chunk. A chunk with a damaged recovery header is skipped, so its version will be
  /// incomplete.
  private void add(Salvage salvage, ChunkId chunk, Predicate<BucketName> wanted) {
    try {
      Optional<ChunkInfo> info = disks.stat(chunk);
      if (info.isPresent()) {
        Recovery recovery = codec.open(chunk, info.get().recovery());
        if (wanted.test(recovery.bucket())) {
          salvage.add(chunk, info.get().plainBytes(), recovery);
        }
      }
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.CORRUPT_DATA) {
        throw e;
      }
      LOG.error("event=chunk-says-nothing chunk={} reason=\"{}\"", chunk, e.getMessage());
    }
  }
}
