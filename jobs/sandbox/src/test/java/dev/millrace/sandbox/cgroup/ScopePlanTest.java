package dev.millrace.sandbox.cgroup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a process under systemd gets a scope.
final class ScopePlanTest {
  @ParameterizedTest
  @CsvSource({
    "0, /user.slice/user-0.slice/session-1.scope, SYSTEM_BESIDE",
    "0, /system.slice/millrace.service, SYSTEM_BESIDE",
    "0, /user.slice/user-0.slice/user@0.service/app.slice/x.service, SYSTEM_BESIDE",
    "1000, /user.slice/user-1000.slice/session-3.scope, USER_MOVED",
    "1000, /user.slice/user-1000.slice/user@1000.service/app.slice/x.service, USER_BESIDE",
    "1000, /user.slice/user-1000.slice/user@1000.service/app.slice/x.scope, USER_BESIDE",
    "1000, /system.slice/millrace.service, NONE",
    "1000, /user.slice/user-1001.slice/user@1001.service/app.slice/x.service, NONE",
    "1000, /, NONE"
  })
  void aProcessIsNeverTakenOutOfAService(int user, Path group, ScopePlan plan) {
    assertThat(ScopePlan.of(user, group)).isEqualTo(plan);
  }

  @Test
  void theUsersOwnManagerIsAskedUnlessItIsRoot() {
    assertThat(ScopePlan.SYSTEM_BESIDE.usesUserManager()).isFalse();
    assertThat(ScopePlan.USER_BESIDE.usesUserManager()).isTrue();
    assertThat(ScopePlan.USER_MOVED.usesUserManager()).isTrue();
  }
}
