package dev.millrace.client;

import dev.millrace.model.TaskId;

/// One line that a task wrote to standard error.
///
/// @param attempt which of the task's attempts wrote it, from 1
/// @param input the input or key range that the task was working on, or empty if that is unknown
/// @param offset the position of the line in the attempt's log, in bytes
/// @param skippedBytes how much output before this line was dropped before it could be read
/// @param text the line without its terminator. It may contain control characters
public record LogLine(
    TaskId task, int attempt, String input, long offset, long skippedBytes, String text) {}
