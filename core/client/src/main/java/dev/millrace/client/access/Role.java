package dev.millrace.client.access;

import java.util.Locale;

/// The role of an account.
public enum Role {
  /// An administrator has full access, the same as the administrator token from the node's data
  /// directory.
  ADMINISTRATOR,
  /// A user may do what the account's grants allow.
  USER;

  /// The name in lower case.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
