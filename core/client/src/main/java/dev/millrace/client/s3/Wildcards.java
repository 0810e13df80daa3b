package dev.millrace.client.s3;

/// Matches the wildcard patterns in S3 policies and CORS rules: `*` matches any text, and `?`
/// matches any one character.
public final class Wildcards {
  private Wildcards() {}

  /// Whether a text matches a pattern. It takes at most as many steps as the product of the two
  /// lengths.
  ///
  /// A `*` first matches nothing. After a mismatch, the most recent `*` takes one more character,
  /// and matching resumes after it. For `*.gz` and `a.b.gz`, the `*` tries the empty string, `a`,
  /// `a.` and finally `a.b`.
  public static boolean match(String pattern, String text) {
    int p = 0;
    int lastStarIndex = -1;
    // The index in `text` at which the part that the most recent `*` matches ends.
    int backtrackIndex = 0;
    for (int t = 0; t < text.length(); ) {
      if (p < pattern.length() && pattern.charAt(p) == '*') {
        lastStarIndex = p++;
        backtrackIndex = t;
      } else if (p < pattern.length() && pattern.charAt(p) == '?') {
        p++;
        t = text.offsetByCodePoints(t, 1);
      } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
        p++;
        t++;
      } else if (lastStarIndex >= 0) {
        p = lastStarIndex + 1;
        backtrackIndex = text.offsetByCodePoints(backtrackIndex, 1);
        t = backtrackIndex;
      } else {
        return false;
      }
    }
    return pattern.substring(p).chars().allMatch(c -> c == '*');
  }
}
