package dev.millrace.analysis.vitals;

/// The cleaned cells of one person at one time.
///
/// @param person empty if the table identifies no persons
/// @param micros the time, which is earlier than that of the person's previous moment only if the
///   clock was set back
public record Observation(String person, long micros, Cells cells) {}
