package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/// A parser of bytes from outside, which must answer any input with a result or a clear error.
/// `testing/fuzz/run` searches for inputs that break this rule. As a test, a subclass repeats the
/// inputs that once did.
public abstract class FuzzTarget {
  private static @Nullable FuzzTarget searched;

  /// Valid inputs, from which the search starts.
  protected abstract List<byte[]> samples() throws Exception;

  /// Reads all of an input, and asserts what must hold for the result.
  protected abstract void parse(byte[] input) throws Exception;

  /// Whether an exception is the parser's way to refuse an input.
  protected boolean isRefusal(Exception e) {
    return e instanceof MillraceException failure && failure.code() != ErrorCode.BUG;
  }

  protected static List<byte[]> texts(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
  }

  /// Jazzer calls this first, with the name of a subclass and the folder of its corpus.
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    // NOLINT: Jazzer calls only static methods, so the target comes by its name.
    searched = (FuzzTarget) ReflectionSupport.newInstance(Class.forName(arguments[0]));
    int number = 0;
    for (byte[] sample : searched.samples()) {
      Files.write(Path.of(arguments[1], "sample-" + number++), sample);
    }
  }

  /// Jazzer calls this with each input.
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    Objects.requireNonNull(searched).parseOrRefuse(input);
  }

  private void parseOrRefuse(byte[] input) throws Exception {
    try {
      parse(input);
    } catch (Exception e) {
      if (!isRefusal(e) || e.getMessage() == null) {
        throw e;
      }
    }
  }

  @Test
  protected final void samplesAreReadAndEarlierFindingsAreReadOrRefused() throws Exception {
    for (byte[] sample : samples()) {
      parse(sample);
    }
    Path kept =
        Checkout.resolve(
            "testing/fuzz/inputs/" + getClass().getSimpleName().replace("FuzzTest", ""));
    try (Stream<Path> files = Files.exists(kept) ? Files.list(kept) : Stream.empty()) {
      for (Path file : files.toList()) {
        assertThatCode(() -> parseOrRefuse(Files.readAllBytes(file)))
            .as("%s", file)
            .doesNotThrowAnyException();
      }
    }
  }
}
