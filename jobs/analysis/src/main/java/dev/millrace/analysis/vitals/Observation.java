package dev.millrace.analysis.vitals;

/// The cleaned cells of one person at one time.
///
/// @param person the person's identifier, or empty if the table doesn't identify people
/// @param micros the time in microseconds. It is earlier than the person's previous observation
///   only if the clock was set back
public record Observation(String person, long micros, Cells cells) {}
