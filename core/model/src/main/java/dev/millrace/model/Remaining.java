package dev.millrace.model;

/// The estimated time until a job ends, in milliseconds. The lower and upper bounds assume that the
/// remaining work runs as fast as the faster half or the slower half of the finished work.
public record Remaining(long millis, long leastMillis, long mostMillis) {}
