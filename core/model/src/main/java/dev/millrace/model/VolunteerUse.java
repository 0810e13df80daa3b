package dev.millrace.model;

import java.util.Locale;

/// Whether a job uses volunteers, and how many of their results are verified.
public enum VolunteerUse {
  NONE,
  /// Every piece from a new volunteer is verified, as is a random sample from a trusted volunteer.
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
