package dev.millrace.client.access;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;

/// Who may call an operation at all. Permissions on individual files are checked separately.
public enum Permission {
  ANYONE,
  /// Any account, or the administrator token from the node's data directory.
  SIGNED_IN,
  ADMINISTRATOR;

  /// Throws unless the caller meets this requirement.
  ///
  /// @param what the requested action, for the error message
  /// @throws MillraceException UNAUTHENTICATED, ACCESS_DENIED
  public void check(Caller caller, String what) {
    if (this != ANYONE && !caller.signedIn()) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED, what + ": not signed in: sign in first");
    }
    if (this == ADMINISTRATOR && !caller.administrator()) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          what + ": only administrators can do this: ask an administrator");
    }
  }
}
