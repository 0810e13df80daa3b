package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KnownPathsTest {
  private final KnownPaths known = new KnownPaths(/* maxOfEachKind= */ 3);

  private int file(String path) {
    return known.addReference(path, /* isFolder= */ false);
  }

  private int folder(String path) {
    return known.addReference(path, /* isFolder= */ true);
  }

  @Test
  void aNumberLastsUntilAllReferencesAndHandlesAreGone() {
    int number = file("a");
    assertThat(file("a")).isEqualTo(number);
    known.forget(number, 1);
    known.addHandle(number);
    known.removeHandle(number);
    known.addHandle(number);
    known.forget(number, 1);
    assertThat(known.openFile("a")).contains(number);
    known.removeHandle(number);
    assertThatThrownBy(() -> known.path(number)).hasMessage("ESTALE");
    assertThat(file("a")).isNotEqualTo(number);
  }

  /// As strings, `a.b` sorts between `a` and `a/`, and `a0` directly after all of `a/`.
  @Test
  void aRenameMovesOnlyWhatIsInsideAndDropsWhatItReplaces() {
    var numbers = Stream.of(folder("a"), file("a/f"), file("a.b"), file("a0"), folder("b"));
    known.move("a", "b");
    assertThat(numbers.map(number -> known.find(number).orElse("dropped")))
        .containsExactly("b", "b/f", "a.b", "a0", "dropped");
  }

  @Test
  void aScanOfFilesDropsNeitherOpenFilesNorFolders() {
    int working = folder("top/working");
    int open = file("open");
    known.addHandle(open);
    int idle = file("idle");
    IntStream.range(0, 10).forEach(i -> file("other/" + i));
    assertThat(known.find(idle)).isEmpty();
    assertThat(known.find(open)).contains("open");
    assertThat(known.find(working)).contains("top/working");
  }

  @Test
  void aScanOfFoldersKeepsTheTopOnesAndThoseAboveIt() {
    int top = folder("top");
    int idle = folder("top/idle");
    int above = folder("other/above");
    IntStream.range(0, 10).forEach(i -> folder("other/above/" + i));
    assertThat(known.find(idle)).isEmpty();
    assertThat(known.find(top)).isPresent();
    assertThat(known.find(above)).isPresent();
  }
}
