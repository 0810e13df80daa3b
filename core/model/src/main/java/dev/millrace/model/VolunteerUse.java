package dev.millrace.model;

import java.util.Locale;

/// Whether a job uses volunteers, and which of their answers are checked.
public enum VolunteerUse {
  NONE,
  /// All pieces of a new volunteer are checked, and a random share of those of a trusted one.
  SAMPLE,
  /// Every piece is checked.
  ALL;

  /// Whether volunteers may get pieces.
  public boolean wanted() {
    return this != NONE;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
