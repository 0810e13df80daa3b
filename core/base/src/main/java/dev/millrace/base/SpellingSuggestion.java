package dev.millrace.base;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/// Suggests the intended word for a typo. Words are compared case-insensitively by Damerau edit
/// distance (optimal string alignment), in which swapping two adjacent letters counts as one edit.
public final class SpellingSuggestion {
  private static final int LONGEST_WORD = 64;

  /// Words of at least this length may have two wrong letters.
  private static final int MIN_LENGTH_FOR_TWO_EDITS = 5;

  /// The minimum length of a word that is suggested because the input starts with it. Shorter words
  /// are prefixes of too many others.
  private static final int MIN_PREFIX_LENGTH = 4;

  private SpellingSuggestion() {}

  /// Returns the closest word, if its distance is small enough: 1 for input of up to four letters,
  /// and otherwise a third of the length but at least 2. Failing that, returns the first word that
  /// starts with `typed`, or that `typed` starts with.
  public static Optional<String> closest(String typed, Collection<String> words) {
    if (typed.isEmpty() || typed.length() > LONGEST_WORD) {
      return Optional.empty();
    }
    String typedLowerCase = typed.toLowerCase(Locale.ROOT);
    Optional<String> best = Optional.empty();
    // Start one above the largest acceptable distance, because a word must beat this value.
    int bestDistance =
        1
            + (typedLowerCase.length() < MIN_LENGTH_FOR_TWO_EDITS
                ? 1
                : Math.max(2, typedLowerCase.length() / 3));
    for (String word : words) {
      int distance =
          word.length() > LONGEST_WORD ? bestDistance : distance(typedLowerCase, lower(word));
      // Require a distance below the word's length. Otherwise a short word would match input that
      // shares no letter with it.
      if (distance < bestDistance && distance < word.length()) {
        bestDistance = distance;
        best = Optional.of(word);
      }
    }
    return best.isPresent()
        ? best
        : words.stream().filter(word -> isPrefixMatch(typedLowerCase, lower(word))).findFirst();
  }

  /// Returns `: did you mean 'X'?`, or an empty string if there is no suggestion.
  public static String suggestion(String typed, Collection<String> words) {
    return closest(typed, words).map(word -> ": did you mean '" + word + "'?").orElse("");
  }

  private static String lower(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  private static boolean isPrefixMatch(String typed, String word) {
    return word.startsWith(typed) || (word.length() >= MIN_PREFIX_LENGTH && typed.startsWith(word));
  }

  private static int distance(String left, String right) {
    // `cost[i][j]` is the distance between the first `i` characters of `left` and the first `j` of
    // `right`. It is the cheapest of a substitution, an insertion or deletion, and a swap.
    int[][] cost = new int[left.length() + 1][right.length() + 1];
    for (int i = 0; i <= left.length(); i++) {
      for (int j = 0; j <= right.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        boolean same = left.charAt(i - 1) == right.charAt(j - 1);
        int best = cost[i - 1][j - 1] + (same ? 0 : 1);
        best = Math.min(best, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && left.charAt(i - 1) == right.charAt(j - 2)
            && left.charAt(i - 2) == right.charAt(j - 1)) {
          best = Math.min(best, cost[i - 2][j - 2] + 1);
        }
        cost[i][j] = best;
      }
    }
    return cost[left.length()][right.length()];
  }
}
