package dev.millrace.instructions.pipeline;

/// Thrown by a piece whose output might differ from its part of a single run. The job then runs the
/// whole command once. The message completes the sentence "The command ran once, because …".
final class NotExactException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NotExactException(String why) {
    super(why, /* cause= */ null, /* enableSuppression= */ true, /* writableStackTrace= */ false);
  }
}
