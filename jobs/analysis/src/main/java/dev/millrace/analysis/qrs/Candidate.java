package dev.millrace.analysis.qrs;

/// A burst of steep slopes in an ECG that may be a QRS complex (a heartbeat). The *envelope* is the
/// root mean square of the signal's slope in a short moving window.
///
/// @param seconds the time of its largest deflection, from the start of the block of samples being
///   analysed
/// @param strength the peak of the envelope
/// @param sharpness its curvature divided by its strength, which is low for P and T waves
/// @param level the typical strength of the largest waves in the surrounding seconds
/// @param background the envelope's value between the nearby waves
record Candidate(
    double seconds,
    double strength,
    double sharpness,
    double level,
    double background,
    Shape shape) {}
