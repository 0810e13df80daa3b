package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.os.Facts;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SandboxAdviceTest {
  private static final String UID_MAP = "bwrap: setting up uid map: Permission denied";

  @Test
  void onlyAForbiddenFacilityLowersTheLevel() {
    Facts facts = new Facts();
    assertThat(List.of(UID_MAP, "bwrap: Can't set hostname to sandbox: Operation not permitted"))
        .allMatch(why -> SandboxAdvice.lacksNamespaces(why, facts));
    assertThat(
            SandboxAdvice.lacksNamespaces(
                "bwrap: Can't find source path /x: Permission denied", facts))
        .isFalse();
  }

  @Test
  void theSettingThatForbidsIsNamed() {
    assertThat(
            SandboxAdvice.forSetupFailure(
                "x", new Facts().kernelSetting("user/max_user_namespaces", "0")))
        .contains("sysctl -w user.max_user_namespaces=10000");
    assertThat(
            SandboxAdvice.forSetupFailure(
                "x", new Facts().kernelSetting("kernel/unprivileged_userns_clone", "0")))
        .contains("sysctl -w kernel.unprivileged_userns_clone=1");
    assertThat(
            SandboxAdvice.forSetupFailure(
                UID_MAP,
                new Facts().kernelSetting("kernel/apparmor_restrict_unprivileged_userns", "1")))
        .contains("/etc/apparmor.d/bwrap", "  userns,\\n", "apparmor_parser -r");
  }

  @Test
  void otherwiseTheComplaintTells() {
    assertThat(SandboxAdvice.forSetupFailure(UID_MAP, new Facts())).contains("container");
    assertThat(
            SandboxAdvice.forSetupFailure(
                "bwrap: Creating new namespace failed: nesting depth exceeded (ENOSPC)",
                new Facts()))
        .contains("max_user_namespaces");
    assertThat(
            SandboxAdvice.forSetupFailure(
                "bwrap: No permissions to create new namespace, likely", new Facts()))
        .contains("forbids user namespaces");
    assertThat(SandboxAdvice.forSetupFailure("bwrap: Unknown option --disable-userns", new Facts()))
        .contains("0.8.0 or later");
    assertThat(SandboxAdvice.forSetupFailure("bwrap: odd", new Facts()))
        .isEqualTo(SandboxAdvice.UPDATE_OR_REPORT);
  }
}
