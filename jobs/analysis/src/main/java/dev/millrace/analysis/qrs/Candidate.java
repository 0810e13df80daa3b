package dev.millrace.analysis.qrs;

/// A burst of steep slopes that may be a QRS complex.
///
/// @param seconds the time of its largest deflection, from the start of the block
/// @param strength the peak of the slope's envelope
/// @param sharpness its curvature divided by its strength, which is low for P and T waves
/// @param level the strength of the largest waves within some seconds
/// @param background the envelope between the waves nearby
record Candidate(
    double seconds,
    double strength,
    double sharpness,
    double level,
    double background,
    Shape shape) {}
