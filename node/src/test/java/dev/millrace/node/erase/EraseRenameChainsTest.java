package dev.millrace.node.erase;

import static dev.millrace.node.erase.Erasing.erase;
import static dev.millrace.node.erase.Erasing.holding;
import static dev.millrace.node.erase.Erasing.names;
import static dev.millrace.node.fixture.Lab.put;
import static dev.millrace.node.fixture.Lab.ref;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.Uptime;
import dev.millrace.client.operation.EraseOperations.Erasure;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.node.fixture.Lab;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Erasing a name never destroys a live file that was renamed away from it, however it was renamed
/// and whatever is left of the names in between.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EraseRenameChainsTest {
  enum Way {
    MV,
    COPY,
    MULTIPART
  }

  /// What happens to the version under the intermediate name.
  enum Middle {
    IN_TRASH,
    PURGED,
    UNVERSIONED
  }

  private final AtomicLong aheadMillis = new AtomicLong();
  private EmbeddedNode node;
  private int tests;
  private String marker;

  @BeforeAll
  void start(@TempDir Path home) {
    node =
        EmbeddedNode.open(
            home,
            new Clock() {
              @Override
              public long currentMillis() {
                return Clock.system().currentMillis() + aheadMillis.get();
              }

              @Override
              public long nanoTime() {
                return Clock.system().nanoTime();
              }

              @Override
              public Uptime uptime() {
                return new Uptime("test", currentMillis());
              }
            });
    node.files().createBucket(Lab.LAB, Optional.empty());
    node.files().objects().createBucket(new BucketName("plain"), BucketSettings.UNVERSIONED);
  }

  @BeforeEach
  void chooseMarker() {
    marker = "PATIENT" + ++tests + ".";
  }

  @AfterAll
  void stop() {
    node.close();
  }

  static Stream<Arguments> chains() {
    return Stream.of(Way.values())
        .flatMap(first ->
            Stream.of(Middle.values())
                .flatMap(middle ->
                    Stream.of(Way.values()).map(second -> Arguments.of(first, middle, second))));
  }

  @ParameterizedTest
  @MethodSource("chains")
  void aFileThatWasRenamedTwiceIsOnlyListed(Way first, Middle middle, Way second) {
    String between = name(middle == Middle.UNVERSIONED ? "plain/inbox" : "lab/inbox");
    store(name("lab/bed"));
    rename(first, name("lab/bed"), between);
    rename(second, between, name("lab/home"));
    if (middle == Middle.PURGED) {
      Erasing.purge(node, between);
    }
    assertOnlyListed(name("lab/bed"), name("lab/home"));
  }

  @ParameterizedTest
  @EnumSource
  void aFileThatPassedThroughTheErasedNameIsOnlyListed(Way way) {
    store(name("lab/inbox"));
    rename(Way.MV, name("lab/inbox"), name("plain/bed"));
    rename(way, name("plain/bed"), name("lab/home"));
    put(node, name("plain/bed"), "the next patient");
    assertOnlyListed(name("plain/bed"), name("lab/home"));
  }

  @ParameterizedTest
  @EnumSource
  void aFileThatLeftTheErasedNameTwiceIsOnlyListed(Way way) {
    store(name("lab/bed"));
    rename(way, name("lab/bed"), name("plain/inbox"));
    rename(way, name("plain/inbox"), name("lab/bed"));
    rename(way, name("lab/bed"), name("lab/home"));
    assertOnlyListed(name("lab/bed"), name("lab/home"));
  }

  @Test
  void anOrdinaryCopyIsDestroyedEvenIfMvRenamedItAfterTheDeletion() {
    store(name("lab/bed"));
    node.files().copy(ref(name("lab/bed")), Lab.LAB, ref(name("lab/copy")).key());
    pause();
    node.files().delete(Lab.LAB, ref(name("lab/bed")).key());
    rename(Way.MV, name("lab/copy"), name("lab/study"));
    Erasing.move(node, name("lab/study"), name("lab/archive"));

    assertThat(erase(node, name("lab/bed"), Group.OWN).complete()).isTrue();
    assertThat(holding(node, marker)).isEmpty();
  }

  private void assertOnlyListed(String erased, String live) {
    List<String> before = holding(node, marker);
    Erasure erasure = erase(node, erased, Group.OWN);
    assertThat(holding(node, marker)).contains(live).isEqualTo(before);
    assertThat(names(erasure.apart())).contains(live);
    assertThat(erasure.complete()).isFalse();

    assertThat(erase(node, erased, Group.POSSIBLE).complete()).isTrue();
    assertThat(holding(node, marker)).isEmpty();
  }

  private String name(String prefix) {
    return prefix + tests;
  }

  /// Stores a file that is too large to be kept in its catalog row.
  private void store(String name) {
    put(node, name, marker.repeat(500));
  }

  private void rename(Way way, String from, String to) {
    pause();
    switch (way) {
      case MV ->
          node.files().move(node.files().stat(ref(from)).ref(), ref(to).bucket(), ref(to).key());
      case COPY -> Erasing.rename(node, from, to);
      case MULTIPART -> {
        Erasing.copyInParts(node, from, to);
        node.files().delete(ref(from).bucket(), ref(from).key());
      }
    }
  }

  /// Lets so much time pass that two steps can't be taken for one rename.
  private void pause() {
    aheadMillis.addAndGet(61_000);
  }
}
