package dev.millrace.s3.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Id128;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.s3.protocol.Hasher;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Decides what is missing of the versions of one key. An import keeps no journal: the id of an
/// imported version says what it is a copy of, and is committed with it.
///
/// ```
/// | upper half of a new id | 40 bits of a hash of the source's version | 24 bits of a hash of both |
/// ```
final class History {
  private static final int CHECK_BITS = 24;

  private History() {}

  /// Puts a listing in order. Versions and delete markers are each listed newest first, but some
  /// servers list the two kinds apart.
  static List<SourceVersion> oldestFirst(List<SourceVersion> listed) {
    Deque<Integer> versions = new ArrayDeque<>();
    Deque<Integer> markers = new ArrayDeque<>();
    IntStream.range(0, listed.size())
        .forEach(i -> (listed.get(i).deleteMarker() ? markers : versions).add(i));
    List<SourceVersion> merged = new ArrayList<>();
    while (!versions.isEmpty() || !markers.isEmpty()) {
      boolean version =
          markers.isEmpty()
              || (!versions.isEmpty() && isNewer(listed, versions.element(), markers.element()));
      merged.add(listed.get((version ? versions : markers).remove()));
    }
    return List.copyOf(merged.reversed());
  }

  private static boolean isNewer(List<SourceVersion> listed, int index, int otherIndex) {
    SourceVersion one = listed.get(index);
    SourceVersion other = listed.get(otherIndex);
    if (one.latest() != other.latest()) {
      return one.latest();
    }
    return one.modifiedMillis() == other.modifiedMillis()
        ? index < otherIndex
        : one.modifiedMillis() > other.modifiedMillis();
  }

  /// The id for a copy of `version`.
  ///
  /// @param fresh a new time-ordered id
  static VersionId idOfCopy(SourceVersion version, Id128 fresh) {
    return id(fresh.high(), fingerprint(version));
  }

  static boolean isImported(VersionId id) {
    return id.equals(id(id.value().high(), id.value().low() >>> CHECK_BITS));
  }

  /// What follows the newest version that both sides have, without the delete markers that the
  /// target has at its end. When all copies of a version are lost, that version is missing, and so
  /// are all later ones: only then does the newest stay the current one.
  ///
  /// @param source oldest first
  /// @param target newest first
  /// @param lost those of `target` that can't be read
  static List<SourceVersion> missing(
      List<SourceVersion> source, List<VersionInfo> target, Set<VersionId> lost) {
    Map<Long, Integer> places = new HashMap<>();
    for (int i = 0; i < source.size(); i++) {
      if (!source.get(i).deleteMarker()) {
        places.put(fingerprint(source.get(i)), i);
      }
    }
    int next = 0;
    BitSet unreadable = new BitSet();
    BitSet readable = new BitSet();
    for (VersionInfo copy : target.reversed()) {
      Integer place = places.get(copy.id().value().low() >>> CHECK_BITS);
      if (place != null && isImported(copy.id())) {
        next = place + 1;
        (lost.contains(copy.id()) ? unreadable : readable).set(place);
      }
    }
    unreadable.andNot(readable);
    if (!unreadable.isEmpty() && unreadable.nextSetBit(0) < next) {
      return source.subList(unreadable.nextSetBit(0), source.size());
    }
    long markers = target.stream().takeWhile(DeleteMarker.class::isInstance).count();
    for (; markers > 0 && next < source.size() && source.get(next).deleteMarker(); markers--) {
      next++;
    }
    return source.subList(next, source.size());
  }

  /// A null version keeps its id when it is replaced, so the id alone is not enough.
  private static long fingerprint(SourceVersion version) {
    String id = version.id().isEmpty() ? "null" : version.id();
    return hash(
            id + " " + version.etag() + " " + version.sizeBytes() + " " + version.modifiedMillis())
        >>> CHECK_BITS;
  }

  private static VersionId id(long high, long fingerprint) {
    long check = hash(high + " " + fingerprint) >>> (Long.SIZE - CHECK_BITS);
    return new VersionId(new Id128(high, (fingerprint << CHECK_BITS) | check));
  }

  private static long hash(String text) {
    return ByteBuffer.wrap(Hasher.digest("SHA-256").finish(text.getBytes(UTF_8))).getLong();
  }
}
