package dev.millrace.analysis.vitals;

/// The cleaned cells of one person at one time.
///
/// @param person empty when the table names no persons
/// @param micros before that of the person's last moment only where the clock was set back
public record Moment(String person, long micros, Cells cells) {}
