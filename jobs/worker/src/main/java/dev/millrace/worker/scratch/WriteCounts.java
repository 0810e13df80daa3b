package dev.millrace.worker.scratch;

/// How much a command has written to a [ScratchTree].
///
/// @param requests the number of write requests. If the kernel caches writes, it is lower than the
///   number of the command's own calls
/// @param opens how often a file was opened for writing
public record WriteCounts(long requests, long bytes, long opens) {}
