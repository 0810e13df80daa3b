package dev.millrace.model.task;

/// The progress of one attempt to run a task.
///
/// @param bytesRead how much of its input the attempt has read
/// @param slot the worker slot in which it last ran, starting at 1, or 0 while it waits for its
///   first slot
/// @param waitsForRoom whether it is waiting for memory or cores that other commands hold
public record TaskStatus(AttemptId attempt, long bytesRead, int slot, boolean waitsForRoom) {}
