package dev.millrace.sandbox;

/// The users that sandboxed programs run as.
public final class RunAs {
  /// The user and group that programs see inside.
  static final int INSIDE = 1000;

  /// The user and group of programs outside the sandbox when this process runs as root. No
  /// distribution assigns this number: it is between Debian's reserved range and the range of
  /// systemd's dynamic users. It also exists in a container that maps only 65,536 users. When this
  /// process runs as another user, programs run as that user.
  public static final int OUTSIDE = 61_000;

  private RunAs() {}
}
