package dev.millrace.console.files;

import java.text.Normalizer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Sorts names in natural order, in which `bed2` comes before `bed10`.
public final class NaturalNameOrder {
  private static final Pattern ACCENTS = Pattern.compile("\\p{Mn}+");
  private static final Pattern NUMBER = Pattern.compile("0*([0-9]+)");

  private NaturalNameOrder() {}

  /// Returns the items sorted by name.
  public static <T> List<T> sorted(List<T> things, Function<T, String> name) {
    return things.stream()
        .sorted(Comparator.comparing(thing -> sortKey(name.apply(thing))))
        .toList();
  }

  /// Returns a sort key that ignores case and accents, and orders numbers by value, so that `bed2`
  /// comes before `bed10`.
  public static String sortKey(String name) {
    String letters =
        ACCENTS.matcher(Normalizer.normalize(name, Normalizer.Form.NFKD)).replaceAll("");
    // Make the dot sort first, so that `a.txt` precedes `a-b.txt`. Prefix each number with its
    // length, so that shorter numbers sort first.
    return NUMBER
        .matcher(letters.toLowerCase(Locale.ROOT).replace('.', '\0'))
        .replaceAll(number -> "0" + (char) ('a' + number.group(1).length()) + number.group(1));
  }
}
