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
    return assertFails("the call", code, call);
  }

  /// Also names the call if the assertion fails, which helps when several are checked in a loop.
  public static String assertFails(String description, ErrorCode code, ThrowingCallable call) {
    MillraceException failure = catchThrowableOfType(MillraceException.class, call);
    assertThat(failure)
        .withFailMessage("%s succeeded, but should have failed with %s", description, code)
        .isNotNull();
    assertThat(failure.code()).as("%s: %s", description, failure.getMessage()).isEqualTo(code);
    return String.valueOf(failure.getMessage());
  }
}
