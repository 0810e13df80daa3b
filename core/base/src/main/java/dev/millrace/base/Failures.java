package dev.millrace.base;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Helpers that run a step and absorb the error codes that the caller expects. All other failures
/// are rethrown.
public final class Failures {
  /// The codes of the kind [ErrorCode.Kind#USER].
  public static final Set<ErrorCode> USER_ERRORS =
      Stream.of(ErrorCode.values())
          .filter(code -> code.kind() == ErrorCode.Kind.USER)
          .collect(Collectors.toUnmodifiableSet());

  private static final Set<ErrorCode> ALL_ERRORS = Set.of(ErrorCode.values());

  private Failures() {}

  /// Returns the result of a step, or nothing if the step fails with this code.
  public static <T> Optional<T> emptyOn(ErrorCode code, Supplier<T> step) {
    return emptyOn(Set.of(code), step);
  }

  /// Returns the result of a step, or nothing if the step fails with one of these codes.
  public static <T> Optional<T> emptyOn(Set<ErrorCode> codes, Supplier<T> step) {
    try {
      return Optional.of(step.get());
    } catch (MillraceException e) {
      if (!codes.contains(e.code())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// The result of `step`, or empty if it throws a [MillraceException] with any code.
  public static <T> Optional<T> emptyOnFailure(Supplier<T> step) {
    return emptyOn(ALL_ERRORS, step);
  }

  /// Runs a step that may fail with this code, and returns whether it succeeded.
  public static boolean tolerating(ErrorCode code, Runnable step) {
    return tolerating(Set.of(code), step);
  }

  /// Runs a step that may fail with one of these codes, and returns whether it succeeded.
  public static boolean tolerating(Set<ErrorCode> codes, Runnable step) {
    return emptyOn(
            codes,
            () -> {
              step.run();
              return true;
            })
        .isPresent();
  }
}
