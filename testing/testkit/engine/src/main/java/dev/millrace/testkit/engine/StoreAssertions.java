package dev.millrace.testkit.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Assertions for the errors that a store returns.
public final class StoreAssertions {
  private StoreAssertions() {}

  /// Asserts that a call fails with an error code, and returns the error's message.
  public static String assertFails(ErrorCode code, ThrowingCallable call) {
    MillraceException failure = catchThrowableOfType(MillraceException.class, call);
    assertThat(failure).as("a failure %s", code).isNotNull();
    assertThat(failure.code()).as(failure.getMessage()).isEqualTo(code);
    return String.valueOf(failure.getMessage());
  }
}
