package dev.millrace.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists the chunks that contain a version's bytes, in order, with the number of bytes in each. To
/// concatenate files, concatenate their manifests: no bytes are copied.
///
/// @param shortfall of the chunk with the fewest copies when they were written; repair does not
///   change it
public record Manifest(List<Extent> extents, Optional<Shortfall> shortfall) {
  /// Chunks that were written with all their copies.
  public Manifest(List<Extent> extents) {
    this(extents, Optional.empty());
  }

  public Manifest {
    extents = List.copyOf(extents);
  }

  public long sizeBytes() {
    long size = 0;
    for (Extent extent : extents) {
      size += extent.lengthBytes();
    }
    return size;
  }

  /// A part of one extent.
  public record Slice(Extent extent, int offset, int length) {}

  /// The parts of extents that contain `length` bytes from `offset` on, or fewer at the end of the
  /// version.
  public List<Slice> slices(long offset, long length) {
    List<Slice> slices = new ArrayList<>();
    long end = length > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + length;
    long position = 0;
    for (Extent extent : extents) {
      long from = Math.max(offset, position);
      long to = Math.min(end, position + extent.lengthBytes());
      if (from < to) {
        slices.add(new Slice(extent, (int) (from - position), (int) (to - from)));
      }
      position += extent.lengthBytes();
      if (position >= end) {
        break;
      }
    }
    return slices;
  }
}
