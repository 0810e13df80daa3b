package dev.millrace.client.access;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;

/// Who may call an operation at all. Rights on files are checked in addition.
public enum Permission {
  ANYONE,
  /// Every account, and the home's token.
  SIGNED_IN,
  ADMINISTRATOR;

  /// Lets a caller pass, or throws.
  ///
  /// @param what is asked for, for the message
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
