package dev.millrace.node.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.facade.StoredKinds;
import dev.millrace.node.model.KindFates.Fate;
import dev.millrace.records.Kind;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A new stored kind fails the build until it says what becomes of it.
final class StoredKindsTest {
  @Test
  void everyKindDeclaresItsFates() {
    assertThat(KindFates.ofKinds().keySet())
        .as(
            "KindFates needs a row for each kind. One that names a path usually needs a"
                + " MoveParticipant and a step in NameRemoval, and one that names a person a step in Users")
        .containsExactlyInAnyOrderElementsOf(StoredKinds.all().stream().map(Kind::name).toList());
  }

  @Test
  void aKindThatNamesAPathAnswersForAllThatHappensToIt() {
    KindFates.all()
        .forEach((kind, fates) ->
            assertThat(
                    Stream.of(fates.move(), fates.delete(), fates.restore(), fates.erasure())
                        .map(Fate.NONE::equals)
                        .distinct())
                .as(kind)
                .hasSize(1));
  }
}
