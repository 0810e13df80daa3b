package dev.millrace.model;

/// The estimated time until a job ends, in milliseconds.
///
/// @param leastMillis the estimate if the remaining work runs at the speed of the faster half of
///   the finished work
/// @param mostMillis the estimate at the speed of the slower half
public record Remaining(long millis, long leastMillis, long mostMillis) {}
