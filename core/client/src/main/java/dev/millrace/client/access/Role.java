package dev.millrace.client.access;

import java.util.Locale;

/// The role of an account.
public enum Role {
  /// May do everything that the home's token may.
  ADMINISTRATOR,
  /// May do what its grants allow.
  USER;

  /// The name in lower case.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
