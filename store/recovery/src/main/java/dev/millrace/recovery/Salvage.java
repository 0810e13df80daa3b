package dev.millrace.recovery;

import dev.millrace.model.BucketName;
import dev.millrace.model.ChunkId;
import dev.millrace.model.Extent;
import dev.millrace.model.Manifest;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.seal.Recovery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Assembles versions from the recovery headers of their chunks. The chunks can come in any order.
///
/// A version is complete when its pieces are numbered from 0 to the last piece without a gap. The
/// same must hold for the extents of each piece, and their offsets must match their lengths. When a
/// task ran twice, or a part of an upload was sent twice, two chunks have the same place. They must
/// have the same length, and both or neither must end the piece. Then they have the same bytes, and
/// the first one is used.
public final class Salvage {
  /// A version that can be restored.
  public record Salvaged(
      BucketName bucket, ObjectKey key, VersionId version, WrappedKey dataKey, Manifest manifest) {}

  /// The result of the search.
  ///
  /// @param incomplete versions with missing chunks, because a writer died or chunks were lost
  public record Result(List<Salvaged> complete, List<VersionId> incomplete) {
    public Result {
      complete = List.copyOf(complete);
      incomplete = List.copyOf(incomplete);
    }
  }

  private record Place(int piece, int extent) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = Integer.compare(piece, other.piece);
      return order != 0 ? order : Integer.compare(extent, other.extent);
    }
  }

  private record Claim(ChunkId chunk, int plainBytes, Recovery recovery) {}

  private static final class Candidate {
    private final TreeMap<Place, Claim> claims = new TreeMap<>();
    private boolean contradictory;
  }

  private final Map<VersionId, Candidate> candidates = new HashMap<>();

  /// Adds the recovery header of one chunk.
  public void add(ChunkId chunk, int plainBytes, Recovery recovery) {
    Candidate candidate = candidates.computeIfAbsent(recovery.version(), _ -> new Candidate());
    Place place = new Place(recovery.piece(), recovery.extent());
    Claim earlier = candidate.claims.putIfAbsent(place, new Claim(chunk, plainBytes, recovery));
    if (earlier != null
        && (earlier.plainBytes() != plainBytes
            || earlier.recovery().lastExtent() != recovery.lastExtent())) {
      candidate.contradictory = true;
    }
  }

  /// The complete versions, oldest first, and the incomplete ones.
  public Result result() {
    List<Salvaged> complete = new ArrayList<>();
    List<VersionId> incomplete = new ArrayList<>();
    candidates.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(entry ->
            assemble(entry.getValue())
                .ifPresentOrElse(complete::add, () -> incomplete.add(entry.getKey())));
    return new Result(complete, incomplete);
  }

  private static Optional<Salvaged> assemble(Candidate candidate) {
    if (candidate.contradictory) {
      return Optional.empty();
    }
    List<Extent> extents = new ArrayList<>();
    Place expected = new Place(0, 0);
    long offset = 0;
    boolean ended = false;
    for (Map.Entry<Place, Claim> entry : candidate.claims.entrySet()) {
      Claim claim = entry.getValue();
      Recovery recovery = claim.recovery();
      if (ended || !entry.getKey().equals(expected) || recovery.offset() != offset) {
        return Optional.empty();
      }
      extents.add(new Extent(claim.chunk(), claim.plainBytes()));
      ended = recovery.lastPiece();
      if (recovery.lastExtent()) {
        expected = new Place(expected.piece() + 1, 0);
        offset = 0;
      } else {
        expected = new Place(expected.piece(), expected.extent() + 1);
        offset += claim.plainBytes();
      }
    }
    if (!ended) {
      return Optional.empty();
    }
    Recovery first = candidate.claims.firstEntry().getValue().recovery();
    return Optional.of(
        new Salvaged(
            first.bucket(), first.key(), first.version(), first.dataKey(), new Manifest(extents)));
  }
}
