package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.os.MachineFacts;
import java.util.regex.Pattern;

/// Advice for the owner of a machine when the sandbox lacks something.

final class SandboxAdvice {
  static final String INSTALL_BUBBLEWRAP =
      "apt install bubblewrap (Fedora: dnf install bubblewrap; Arch: pacman -S bubblewrap)";
  static final String INSTALL_UTIL_LINUX =
      "apt install util-linux (elsewhere: the package that has setpriv)";
  static final String UPDATE_OR_REPORT =
      "update bubblewrap and the kernel; if the problem persists, report it with both versions";
  static final String NO_REUSE =
      "no action is needed: each task gets a new sandbox, which only slows down short tasks";
  static final String BUSY =
      "the machine was too busy for the test: test again when its load is lower";

  private static final String APPARMOR_SETTING = "kernel/apparmor_restrict_unprivileged_userns";
  private static final String CLONE_SETTING = "kernel/unprivileged_userns_clone";
  private static final String COUNT_SETTING = "user/max_user_namespaces";

  private static final String APPARMOR =
      """
      let AppArmor allow bubblewrap its namespaces; as root:
      printf 'abi <abi/4.0>,\\ninclude <tunables/global>\\nprofile bwrap /usr/bin/bwrap \
      flags=(unconfined) {\\n  userns,\\n}\\n' > /etc/apparmor.d/bwrap && \
      apparmor_parser -r /etc/apparmor.d/bwrap
      (or the distribution's own profile, bwrap-userns-restrict, of apparmor-profiles)\
      """;

  /// Older versions can neither limit the size of `/tmp` nor forbid nested user namespaces.
  static final String NEWER_BUBBLEWRAP =
      """
      the full level needs bubblewrap 0.8.0 or later, and RHEL 9 and Ubuntu 22.04 have an older one; as root:
      micromamba create -y -p /opt/bubblewrap -c conda-forge bubblewrap && \
      ln -s /opt/bubblewrap/bin/bwrap /usr/local/bin/bwrap\
      """;

  private static final String CONTAINER_OPTIONS =
      "--security-opt seccomp=unconfined --security-opt systempaths=unconfined --security-opt apparmor=unconfined";

  private static final String CONTAINER =
      """
      this is probably a container, which hides parts of /proc or forbids namespaces:
      run the node outside, or docker run %s …\
      """
          .formatted(CONTAINER_OPTIONS);

  static final String LANDLOCK =
      "fix the bubblewrap problem that 'millrace doctor' reports, or use Linux 5.13 or later with 'landlock' in the lsm= boot parameter";

  /// Matches bubblewrap's error messages for a machine that forbids namespaces, or for a container
  /// whose seccomp filter refuses a step of setting them up.
  private static final Pattern NAMESPACE_SETUP_ERROR =
      Pattern.compile(
          "bwrap: .*(namespace|[ug]id map|setgroups|loopback|/ slave|mount (proc|tmpfs|devpts)|pivot_root|Operation not permitted|Unknown option).*");

  private SandboxAdvice() {}

  /// Whether bubblewrap's error message shows that the machine doesn't allow namespaces. Only then
  /// may Millrace fall back to a weaker sandbox level. The message must look like a failure to set
  /// up namespaces, and [#forSetupFailure] must recognize its cause instead of giving the generic
  /// advice.
  static boolean lacksNamespaces(String stderr, MachineFacts facts) {
    return NAMESPACE_SETUP_ERROR.matcher(stderr).matches()
        && !forSetupFailure(stderr, facts).equals(UPDATE_OR_REPORT);
  }

  /// Returns the advice for a self-test that did not finish.
  ///
  /// @param end how the test's program ended
  static String forUnfinishedTest(SandboxEnd end) {
    return end instanceof SandboxEnd.OutOfTime ? BUSY : UPDATE_OR_REPORT;
  }

  /// The advice for a sandbox that could not be set up.
  ///
  /// @param stderr the error message of bubblewrap
  static String forSetupFailure(String stderr, MachineFacts facts) {
    if (facts.kernelSetting(COUNT_SETTING).filter("0"::equals).isPresent()) {
      return "as root: sysctl -w user.max_user_namespaces=10000, and make it permanent in /etc/sysctl.d";
    }
    if (facts.kernelSetting(CLONE_SETTING).filter("0"::equals).isPresent()) {
      return "as root: sysctl -w kernel.unprivileged_userns_clone=1, and make it permanent in /etc/sysctl.d";
    }
    if (stderr.contains("Unknown option")) {
      return NEWER_BUBBLEWRAP;
    }
    // NOLINT: bubblewrap reports the cause only as text, which it never translates
    boolean denied = stderr.contains("Permission denied") || stderr.contains("not permitted");
    if (denied && facts.kernelSetting(APPARMOR_SETTING).filter("1"::equals).isPresent()) {
      return APPARMOR;
    }
    // NOLINT: bubblewrap reports this cause only as text too
    if (stderr.contains("ENOSPC") || stderr.contains("No space left on device")) {
      return "user namespaces are used up or forbidden: as root: sysctl -w user.max_user_namespaces=10000, and make it permanent in /etc/sysctl.d";
    }
    if (stderr.contains("No permissions to creat")
        || stderr.contains("does not support user namespaces")) {
      return "the kernel or a container forbids user namespaces to this user: as root: sysctl -w kernel.unprivileged_userns_clone=1\nif the node runs in a container, start that with "
          + CONTAINER_OPTIONS;
    }
    return denied || stderr.contains("mount proc") ? CONTAINER : UPDATE_OR_REPORT;
  }
}
