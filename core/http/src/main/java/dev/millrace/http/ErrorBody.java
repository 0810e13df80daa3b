package dev.millrace.http;

import dev.millrace.base.ErrorCode;

/// Formats errors in the way that a frontend's clients expect.
@FunctionalInterface
public interface ErrorBody {
  /// Builds an error response.
  ///
  /// @param message the complete message, which contains no secrets
  Response of(int status, ErrorCode code, String message);
}
