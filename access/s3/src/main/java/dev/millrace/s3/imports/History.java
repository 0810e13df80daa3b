package dev.millrace.s3.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ExternalSort;
import dev.millrace.base.Id128;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.s3.protocol.Hasher;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what is missing of the versions of one key. An import keeps no journal: the id of an
/// imported version says what it is a copy of, and is committed with it.
///
/// ```
/// | upper half of a new id | 40 bits of a hash of the source's version | 24 bits of a hash of both |
/// ```
final class History {
  private static final int CHECK_BITS = 24;

  private History() {}

  /// The id for a copy of `version`.
  ///
  /// @param fresh a new time-ordered id
  static VersionId idOfCopy(SourceVersion version, Id128 fresh) {
    return id(fresh.high(), fingerprint(version));
  }

  static boolean isImported(VersionId id) {
    return id.equals(id(id.value().high(), id.value().low() >>> CHECK_BITS));
  }

  /// A version or delete marker of the target.
  ///
  /// @param lost whether it can't be read
  record Copy(VersionInfo version, boolean lost) {}

  /// A version of either side.
  ///
  /// @param place in the source from the oldest version on, in the target from the newest
  private record Mark(long fingerprint, boolean ofTarget, long place, boolean lost) {}

  private static final ExternalSort.Codec<Mark> MARKS =
      new ExternalSort.Codec<>() {
        @Override
        public void write(Mark mark, DataOutput out) throws IOException {
          out.writeLong(mark.fingerprint());
          out.writeBoolean(mark.ofTarget());
          out.writeLong(mark.place());
          out.writeBoolean(mark.lost());
        }

        @Override
        public Mark read(DataInput in) throws IOException {
          return new Mark(in.readLong(), in.readBoolean(), in.readLong(), in.readBoolean());
        }
      };

  /// How many of the oldest versions of the source need no import. They reach to the newest version
  /// that both sides have, and over the delete markers that the target has at its end. When all
  /// copies of a version are lost, that version is missing, and so are all later ones: only then
  /// does the newest stay the current one.
  ///
  /// @param source gives its versions oldest first, as often as it is asked
  /// @param target newest first
  static long present(Supplier<Stream<SourceVersion>> source, Stream<Copy> target) {
    try (var marks = new ExternalSort<>(Comparator.comparingLong(Mark::fingerprint), MARKS)) {
      long place = 0;
      for (Iterator<SourceVersion> all = source.get().iterator(); all.hasNext(); place++) {
        SourceVersion version = all.next();
        if (!version.deleteMarker()) {
          marks.add(new Mark(fingerprint(version), false, place, false));
        }
      }
      long markers = 0;
      place = 0;
      for (Iterator<Copy> all = target.iterator(); all.hasNext(); place++) {
        Copy copy = all.next();
        VersionId id = copy.version().id();
        if (copy.version() instanceof DeleteMarker) {
          markers += markers == place ? 1 : 0;
        } else if (isImported(id)) {
          marks.add(new Mark(id.value().low() >>> CHECK_BITS, true, place, copy.lost()));
        }
      }
      Match match = new Match();
      marks.sorted().forEachOrdered(match::add);
      match.endVersion();
      return match.firstLost < match.next
          ? match.firstLost
          : match.next
              + source
                  .get()
                  .skip(match.next)
                  .limit(markers)
                  .takeWhile(SourceVersion::deleteMarker)
                  .count();
    }
  }

  /// Joins the marks of both sides. Those of one version come together, and the source's first.
  private static final class Match {
    /// The place after the source's version with the newest copy.
    private long next;

    private long newestCopy = Long.MAX_VALUE;
    private long firstLost = Long.MAX_VALUE;
    private @Nullable Mark original;
    private boolean copied;
    private boolean readable;

    void add(Mark mark) {
      if (!mark.ofTarget()) {
        endVersion();
        original = mark;
      } else if (original != null && original.fingerprint() == mark.fingerprint()) {
        copied = true;
        readable |= !mark.lost();
        if (mark.place() < newestCopy) {
          newestCopy = mark.place();
          next = original.place() + 1;
        }
      }
    }

    void endVersion() {
      if (original != null && copied && !readable) {
        firstLost = Math.min(firstLost, original.place());
      }
      copied = false;
      readable = false;
    }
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
