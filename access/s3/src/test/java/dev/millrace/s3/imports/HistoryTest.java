package dev.millrace.s3.imports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.model.BucketName;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HistoryTest {
  private static final BucketName BUCKET = new BucketName("lab");
  private static final ObjectKey KEY = new ObjectKey("key");
  private static final Id128 FRESH = new Id128(1L << 56, 7);

  /// All versions have the same bytes, so only their ids tell them apart.
  private static SourceVersion entry(int number, boolean marker) {
    return new SourceVersion("key", "v" + number, marker, false, 1, "etag", number);
  }

  private static List<VersionInfo> copiesOf(List<SourceVersion> oldestFirst) {
    return oldestFirst.reversed().stream().map(HistoryTest::copyOf).toList();
  }

  private static VersionInfo copyOf(SourceVersion version) {
    if (version.deleteMarker()) {
      return new DeleteMarker(BUCKET, KEY, new VersionId(FRESH), 1, 1);
    }
    return new ObjectInfo(
        BUCKET,
        KEY,
        History.idOfCopy(version, FRESH),
        1,
        1,
        1,
        "etag",
        Map.of(),
        Optional.empty(),
        FileAttributes.NONE,
        Optional.empty());
  }

  @Test
  void everyHistoryGoesOnWhereItWasInterrupted() {
    int length = 6;
    for (int kinds = 0; kinds < 1 << length; kinds++) {
      int markers = kinds;
      List<SourceVersion> source =
          IntStream.range(0, length).mapToObj(i -> entry(i, (markers >> i & 1) == 1)).toList();
      for (int done = 0; done <= length; done++) {
        assertThat(missing(source, copiesOf(source.subList(0, done)), Set.of()))
            .isEqualTo(source.subList(done, length));
      }
    }
  }

  @Test
  void aLostVersionComesAgainWithAllLaterOnesAlsoAfterAnInterruption() {
    List<SourceVersion> source =
        List.of(entry(0, false), entry(1, false), entry(2, true), entry(3, false));
    List<VersionInfo> target = new ArrayList<>(copiesOf(source));
    VersionId first = History.idOfCopy(source.get(1), new Id128(1L << 55, 7));
    target.set(
        2,
        new ObjectInfo(
            BUCKET,
            KEY,
            first,
            1,
            1,
            1,
            "etag",
            Map.of(),
            Optional.empty(),
            FileAttributes.NONE,
            Optional.empty()));

    for (int next = 1; next < source.size(); next++) {
      assertThat(missing(source, target, Set.of(first)))
          .isEqualTo(source.subList(next, source.size()));
      target.addFirst(copyOf(source.get(next)));
    }
    assertThat(missing(source, target, Set.of(first))).isEmpty();
  }

  @Test
  void versionsThatExpiredAtTheSourceDoNotRepeatTheOthers() {
    List<VersionInfo> target = copiesOf(List.of(entry(1, false), entry(2, false), entry(3, true)));

    assertThat(missing(List.of(entry(2, false), entry(3, true), entry(4, false)), target, Set.of()))
        .containsExactly(entry(4, false));
    assertThat(missing(List.of(entry(3, true)), target, Set.of())).isEmpty();
  }

  @Test
  void anObjectIsTheSameAfterItsBucketGotVersionsButNotAfterItWasReplaced() {
    List<VersionInfo> target =
        copiesOf(List.of(new SourceVersion("key", "", false, true, 1, "etag", 5)));
    var same = new SourceVersion("key", "null", false, true, 1, "etag", 5);
    var replaced = new SourceVersion("key", "", false, true, 1, "etag", 6);

    assertThat(missing(List.of(same), target, Set.of())).isEmpty();
    assertThat(missing(List.of(replaced), target, Set.of())).containsExactly(replaced);
  }

  @Test
  void theIdOfACopyIsOrderedByTimeAndCanBeToldFromOthers() {
    VersionId id = History.idOfCopy(entry(1, false), FRESH);

    assertThat(id.value().high()).isEqualTo(FRESH.high());
    assertThat(History.isImported(id)).isTrue();
    assertThat(History.isImported(new VersionId(FRESH))).isFalse();
  }

  @Test
  void markersThatAreListedApartGetTheirPlaces() {
    var latest = new SourceVersion("key", "last", true, true, 0, "", 3);

    assertThat(oldestFirst(List.of(entry(3, false), entry(1, false), latest, entry(2, true))))
        .containsExactly(entry(1, false), entry(2, true), entry(3, false), latest);
  }

  @Test
  void aHistoryOfMoreVersionsThanStayInMemoryGoesOn() {
    List<SourceVersion> source =
        IntStream.range(0, 25_000).mapToObj(i -> entry(i, i % 7 == 3)).toList();

    assertThat(oldestFirst(source.reversed())).isEqualTo(source);
    assertThat(missing(source, copiesOf(source.subList(0, 24_000)), Set.of()))
        .isEqualTo(source.subList(24_000, 25_000));
  }

  private static List<SourceVersion> oldestFirst(List<SourceVersion> listed) {
    try (SourceKey key = new SourceKey("key")) {
      listed.forEach(key::add);
      return key.oldestFirst().toList();
    }
  }

  private static List<SourceVersion> missing(
      List<SourceVersion> source, List<VersionInfo> target, Set<VersionId> lost) {
    long present =
        History.present(
            source::stream,
            target.stream().map(copy -> new History.Copy(copy, lost.contains(copy.id()))));
    return source.stream().skip(present).toList();
  }
}
