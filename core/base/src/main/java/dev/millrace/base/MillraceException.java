package dev.millrace.base;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Millrace's general exception for a failure, with an [ErrorCode]. Some components also have their
/// own, such as the S3 endpoint's `S3Exception`. The message has the form `what: why: what to do`,
/// is complete without the cause, and contains no secret.
public final class MillraceException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;
  private final @Nullable String problem;
  private final TreeMap<String, String> details = new TreeMap<>();

  public MillraceException(ErrorCode code, String message) {
    this(code, message, null);
  }

  public MillraceException(ErrorCode code, String message, @Nullable Throwable cause) {
    this(code, message, null, cause);
  }

  private MillraceException(
      ErrorCode code, String message, @Nullable String problem, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.problem = problem;
  }

  /// Creates an exception that keeps its problem and its remedy separate, so that a caller can
  /// substitute another remedy.
  ///
  /// @param problem `what: why`
  /// @param remedy `what to do`
  public static MillraceException of(ErrorCode code, String problem, String remedy) {
    return new MillraceException(code, problem + ": " + remedy, problem, null);
  }

  /// Creates an exception with the code INVALID_ARGUMENT.
  public static MillraceException invalid(String message) {
    return new MillraceException(ErrorCode.INVALID_ARGUMENT, message);
  }

  /// Creates an exception with the code INVALID_ARGUMENT and a cause.
  public static MillraceException invalid(String message, @Nullable Throwable cause) {
    return new MillraceException(ErrorCode.INVALID_ARGUMENT, message, cause);
  }

  public ErrorCode code() {
    return code;
  }

  /// The code and the named details, for callers that must not depend on the message.
  public ErrorInfo info() {
    return new ErrorInfo(code.name(), details);
  }

  /// Whether the reason is [ErrorInfo#CATALOG_PAUSED].
  public boolean isCatalogPaused() {
    return ErrorInfo.CATALOG_PAUSED.equals(details.get(ErrorInfo.REASON));
  }

  /// Returns a copy with one more named detail. See [ErrorInfo].
  public MillraceException with(String name, Object value) {
    return withDetails(Map.of(name, value.toString()));
  }

  /// Returns a copy with these details added.
  public MillraceException withDetails(Map<String, String> more) {
    if (more.isEmpty()) {
      return this;
    }
    var copy = new MillraceException(code, String.valueOf(getMessage()), problem, getCause());
    copy.details.putAll(details);
    copy.details.putAll(more);
    return copy;
  }

  /// Wraps this failure in one with another message, and the same code and details.
  public MillraceException reworded(String message) {
    return new MillraceException(code, message, this).withDetails(details);
  }

  /// Returns the message without its remedy. It is present only if [#of] created this exception,
  /// because an exception from another process carries only its code, message and details.
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }
}
