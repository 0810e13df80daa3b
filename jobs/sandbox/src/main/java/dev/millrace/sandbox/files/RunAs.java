package dev.millrace.sandbox.files;

/// The Unix user and group ids that sandboxed programs run as.
public final class RunAs {
  /// The user and group id that programs see inside a bubblewrap sandbox.
  public static final int SANDBOX_ID = 1000;

  /// The user and group id that programs have on the host when this process runs as root. No
  /// distribution assigns this number: it is between Debian's reserved range and the range of
  /// systemd's dynamic users. It also exists in a container that maps only 65,536 users. When this
  /// process runs as another user, programs run as that user.
  public static final int UNPRIVILEGED_HOST_ID = 61_000;

  private RunAs() {}
}
