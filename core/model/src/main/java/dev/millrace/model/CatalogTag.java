package dev.millrace.model;

/// The first 16 bits of the local number of each chunk that holds a copy of the catalog. So these
/// chunks are one short range in the index of a volume. Other chunks have the tag by chance, and
/// copies from release 0.2 or earlier lack it.
public final class CatalogTag {
  private static final int RANDOM_BITS = 48;
  private static final long TAG = 0x4d43;

  private CatalogTag() {}

  /// The local number for a new chunk of this bucket.
  public static long local(BucketName bucket, long random) {
    return bucket.equals(BucketName.CATALOG)
        ? (TAG << RANDOM_BITS) | (random >>> (Long.SIZE - RANDOM_BITS))
        : random;
  }

  public static boolean isOn(ChunkId chunk) {
    return chunk.local() >>> RANDOM_BITS == TAG;
  }

  /// The last id of a volume before those with the tag.
  public static ChunkId before(VolumeId volume) {
    return new ChunkId(volume.value(), (TAG << RANDOM_BITS) - 1);
  }
}
