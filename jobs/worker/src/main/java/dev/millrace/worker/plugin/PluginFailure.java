package dev.millrace.worker.plugin;

import dev.millrace.base.Text;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A copy of an exception that a plug-in threw, so that logging or printing it later runs no
/// plug-in code. The copy is made on the plug-in's thread.
final class PluginFailure extends Exception {
  private static final long serialVersionUID = 1;
  private static final int MAX_MESSAGE_CHARS = 1000;
  private static final int MAX_CAUSES = 5;
  private static final int MAX_FRAMES = 64;

  private PluginFailure(String description, @Nullable Throwable cause) {
    super(description, cause, false, true);
  }

  /// Returns the failure for an exception that could not even be described.
  static PluginFailure unknown() {
    PluginFailure failure = new PluginFailure("something that can't be described", null);
    failure.setStackTrace(new StackTraceElement[0]);
    return failure;
  }

  static PluginFailure copyOf(Throwable thrown) {
    return copyOf(thrown, MAX_CAUSES);
  }

  private static PluginFailure copyOf(Throwable thrown, int depth) {
    String description = thrown.getClass().getName();
    StackTraceElement[] frames = {};
    @Nullable Throwable cause = null;
    try {
      String message = thrown.getMessage();
      description += message == null ? "" : ": " + Text.printable(message, MAX_MESSAGE_CHARS);
      StackTraceElement[] all = thrown.getStackTrace();
      frames =
          Arrays.stream(all)
              .limit(MAX_FRAMES)
              .filter(Objects::nonNull)
              .toArray(StackTraceElement[]::new);
      cause = thrown.getCause();
    } catch (Throwable e) {
      // The exception's own methods threw, so keep whatever has been copied so far.
      description += " (which can't be described: " + e.getClass().getName() + ")";
    }
    PluginFailure copy =
        new PluginFailure(
            description, cause == null || depth == 0 ? null : copyOf(cause, depth - 1));
    copy.setStackTrace(frames);
    return copy;
  }

  /// Describes the exception and its causes.
  String describeWithCauses() {
    StringBuilder text = new StringBuilder(String.valueOf(getMessage()));
    for (Throwable e = getCause(); e != null; e = e.getCause()) {
      text.append(" (by ").append(e.getMessage()).append(')');
    }
    return text.toString();
  }
}
