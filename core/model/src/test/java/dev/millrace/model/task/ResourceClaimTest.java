package dev.millrace.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ResourceClaimTest {
  private static final Resources MACHINE = new Resources(24, 4000);

  private static ResourceClaim claim(long arrival, long memory, int cores, boolean granted) {
    return new ResourceClaim(arrival, new Resources(memory, cores * Resources.ONE_CORE), granted);
  }

  @Test
  void smallClaimsPassALargeOneOnlyWithWhatItWouldLeave() {
    var others = List.of(claim(1, 10, 1, true), claim(2, 20, 1, false), claim(3, 3, 1, true));

    assertThat(claim(4, 1, 1, false).grantable(others, MACHINE)).isTrue();
    assertThat(claim(4, 2, 1, false).grantable(others, MACHINE)).isFalse();
  }

  @Test
  void coresCountOnlyBesideACommandThatNeedsSeveral() {
    var narrow = Collections.nCopies(4, claim(1, 1, 1, true));

    assertThat(claim(2, 1, 1, false).grantable(narrow, MACHINE)).isTrue();
    assertThat(claim(2, 1, 2, false).grantable(narrow.subList(0, 3), MACHINE)).isFalse();
    assertThat(claim(2, 1, 2, false).grantable(narrow.subList(0, 2), MACHINE)).isTrue();
    assertThat(claim(2, 1, 1, false).grantable(List.of(claim(1, 1, 4, true)), MACHINE)).isFalse();
  }

  @Test
  void theMachineIsNeverOverbookedAndTheOldestClaimNeverWaits() {
    var random = new SplittableRandom(1);
    List<ResourceClaim> claims = new ArrayList<>();
    for (int step = 0; step < 5000; step++) {
      if (claims.size() > 1 + random.nextInt(12)) {
        claims.remove(random.nextInt(claims.size()));
      } else {
        int memory = 1 + random.nextInt(random.nextBoolean() ? 4 : 24);
        claims.add(claim(step, memory, Math.max(1, random.nextInt(-4, 5)), false));
      }
      for (int i = claims.size() - 1; i >= 0; i--) {
        ResourceClaim one = claims.remove(i);
        claims.add(i, one.withGranted(one.granted() || one.grantable(claims, MACHINE)));
      }

      var granted = claims.stream().filter(ResourceClaim::granted).map(ResourceClaim::demand);
      assertThat(MACHINE.holdsAll(granted.toList())).as("%s", claims).isTrue();
      assertThat(claims.getFirst().granted()).as("%s", claims).isTrue();
    }
  }
}
