package dev.millrace.instructions;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;

/// Generates the file names of GNU `split`: `xaa`, `xab` and so on. Not thread-safe.
///
/// If no length was given, suffixes grow as needed. The last letter of the alphabet never begins a
/// normal suffix, but marks one that is two characters longer. For example, `xyz` is followed by
/// `xzaaa`, and `xzyzz` by `xzzaaaa`. This keeps the names in sorted order.
final class SplitNames {
  private static final int DEFAULT_SUFFIX_LENGTH = 2;

  /// The format of the file names.
  ///
  /// @param length the suffix length; 0 for a suffix that starts with 2 characters and grows
  /// @param digits whether the suffix uses digits instead of letters
  /// @param additional the text after the suffix
  record Form(String prefix, int length, boolean digits, String additional) {}

  private final Form form;
  private final String letters;
  private final StringBuilder base;

  /// The current suffix, as indexes into `letters`.
  private int[] suffix;

  private boolean begun;

  SplitNames(Form form) {
    this.form = form;
    this.letters = form.digits() ? "0123456789" : "abcdefghijklmnopqrstuvwxyz";
    this.base = new StringBuilder(form.prefix());
    this.suffix = new int[form.length() == 0 ? DEFAULT_SUFFIX_LENGTH : form.length()];
  }

  /// The next name.
  ///
  /// @throws MillraceException BAD_INPUT when all names of this length are used
  String next() {
    if (begun) {
      step();
    }
    begun = true;
    StringBuilder name = new StringBuilder(base);
    for (int letter : suffix) {
      name.append(letters.charAt(letter));
    }
    return name.append(form.additional()).toString();
  }

  /// Increments the suffix like an odometer. When the first letter of a growing suffix becomes `z`
  /// (or `9`), that letter moves into `base`, and a suffix that is one longer starts from zero.
  private void step() {
    int last = letters.length() - 1;
    int at = suffix.length - 1;
    while (at >= 0 && suffix[at] == last) {
      suffix[at--] = 0;
    }
    if (at < 0) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "split: output file suffixes exhausted: the input has more parts than there are suffixes of %s letters: use a larger -a, or none"
              .formatted(form.length()));
    }
    suffix[at]++;
    if (form.length() == 0 && suffix[0] == last) {
      base.append(letters.charAt(last));
      suffix = new int[suffix.length + 1];
    }
  }
}
