package dev.millrace.model;

import java.util.Locale;

/// Whether a job uses volunteers (PCs that contribute spare CPU time), and how many of their task
/// results are verified by computing them again.
public enum VolunteerUse {
  NONE,
  /// Every result from a new volunteer is verified, as is a random sample of those from a trusted
  /// volunteer.
  SAMPLE,
  /// Every result is verified.
  ALL;

  /// Whether volunteers may run the job's tasks.
  public boolean wanted() {
    return this != NONE;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
