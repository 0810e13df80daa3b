package dev.millrace.plugin;

/// Tells the user what is wrong with a plug-in's options or input. The job fails with this message,
/// prefixed with the instruction's name. Say what is wrong, why, and what to do: `'access.log':
/// field 2 of a line has more than 1000 bytes: choose another field`.
///
/// Any other exception from an instruction counts as a bug in it. The job fails, and the message
/// asks the user to report it to the author of the plug-in.
public final class InstructionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param message one line of up to 2,000 characters
  public InstructionException(String message) {
    super(message);
  }
}
