package dev.millrace.base;

import java.util.Optional;

/// A failure as a value that can be stored and compared: its message for people, and its
/// [ErrorInfo] for programs.
///
/// @param info absent in older records, which were stored before the cluster was upgraded to
///   version 13 of the data format
public record ErrorMessage(String text, Optional<ErrorInfo> info) {
  public static ErrorMessage of(MillraceException failure) {
    return of(failure.info(), String.valueOf(failure.getMessage()));
  }

  public static ErrorMessage of(ErrorCode code, String text) {
    return of(ErrorInfo.of(code), text);
  }

  public static ErrorMessage of(ErrorInfo info, String text) {
    return new ErrorMessage(text, Optional.of(info));
  }

  /// Returns a copy with another text, and the same code and details.
  public ErrorMessage reworded(String other) {
    return new ErrorMessage(other, info);
  }

  /// Returns a copy with one more detail, unless it has no [ErrorInfo].
  public ErrorMessage with(String name, Object value) {
    return new ErrorMessage(text, info.map(it -> it.with(name, value)));
  }
}
