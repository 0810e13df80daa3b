package dev.millrace.instructions;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The character classes of the C locale, such as `[:alpha:]`, which `grep` and `tr` both accept.
public final class PosixClasses {
  private static final int ASCII_VALUES = 128;

  private static final String JAVA_NAMES =
      "Alnum Alpha Blank Cntrl Digit Graph Lower Print Punct Space Upper XDigit";

  private PosixClasses() {}

  /// The byte values in a class in ascending order, or empty if no class has this name.
  public static Optional<IntStream> members(String name) {
    return Stream.of(JAVA_NAMES.split(" "))
        .filter(javaName -> javaName.toLowerCase(Locale.ROOT).equals(name))
        .findFirst()
        .map(javaName -> Pattern.compile("\\p{" + javaName + "}").asMatchPredicate())
        .map(member ->
            IntStream.range(0, ASCII_VALUES).filter(c -> member.test(Character.toString(c))));
  }
}
