package dev.millrace.console.frame;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces the characters that can disguise a name with visible marks. An invisible character or a
/// direction override becomes its code point, such as `⟨U+202E⟩`, and a stray space becomes `␣`.
///
/// Invisible characters stay where a script or an emoji needs them: for example, a zero-width
/// non-joiner after a Persian letter is ordinary spelling, but after a Latin letter it is marked.
///
/// The result is only for display. Links and form values must use the original name.
public final class VisibleText {
  private static final String RIGHT_TO_LEFT =
      "[\\u05D0-\\u05F4\\u0620-\\u08FF\\uFB1D-\\uFDFC\\uFE70-\\uFEFC]";
  private static final String DIRECTION_MARK = "[\\u061C\\u200E\\u200F]";

  /// Scripts that don't put spaces between words: Thai, Lao, Myanmar and Khmer.
  private static final String UNSPACED = "[\\u0E00-\\u0EFF\\u1000-\\u109F\\u1780-\\u17D3]";

  private static final String EMOJI =
      "[\\u00A9\\u00AE\\u203C\\u2049\\u2122\\u2139\\u2190-\\u27FF\\u2900-\\u2BFF\\u3030\\u303D\\u3297\\u3299\\uD83C\\uDC00-\\uD83E\\uDEFF]";

  /// Sequences in which an invisible character or a special space is legitimate.
  private static final String LEGITIMATE_SEQUENCE =
      String.join(
          "|",
          // Emoji that are joined or have a presentation selector, keycaps, and regional flags.
          EMOJI + "(?:\\uFE0F?\\u200D(?=" + EMOJI + ")|[\\uFE0E\\uFE0F])",
          "[0-9#*]\\uFE0F\\u20E3",
          "\\uD83C\\uDFF4[\\uDB40\\uDC61-\\uDB40\\uDC7A]{5}\\uDB40\\uDC7F",
          // Joiners in the scripts from Hebrew to Sinhala, and variants of Han and Mongolian.
          "[\\u200C\\u200D](?<=[\\u0590-\\u0DFF\\u1000-\\u109F\\u1780-\\u18AA].)",
          "\\p{sc=Han}[\\uFE00-\\uFE02\\uDB40\\uDD00-\\uDB40\\uDDEF]",
          "[\\u1820-\\u18AA][\\u180B-\\u180F]",
          "\\u200B(?<=" + UNSPACED + ".)(?=" + UNSPACED + ")",
          // Direction marks near right-to-left text. Unlike overrides, they can't reverse letters.
          DIRECTION_MARK
              + "(?:(?=[^/]{0,40}"
              + RIGHT_TO_LEFT
              + ")|(?<="
              + RIGHT_TO_LEFT
              + "[^/]{1,40}))",
          // Arabic number signs, which are visible, and the space in a time such as "9.41 AM".
          "[\\u0600-\\u0605\\u06DD\\u08E2]",
          "\\u202F(?<=\\d.)(?=[AaPp]\\.?[Mm])");

  /// A space at either end of a path segment, next to another space, or before the extension.
  private static final String STRAY_SPACE =
      "[ \\u3000](?:(?<![^/ \\u3000].)|(?![^/ \\u3000])|(?=(?:\\.\\w{1,5}){1,2}$))";

  /// A control, formatting, separator or filler character. The ordinary space and the ideographic
  /// space (U+3000) are excluded, because `STRAY_SPACE` covers them.
  private static final String INVISIBLE =
      "(?![ \\u3000])[\\p{Cc}\\p{Cf}\\p{Z}\\u034F\\u115F\\u1160\\u17B4\\u17B5\\u180B-\\u180F\\u2800\\u3164\\uFE00-\\uFE0F\\uFFA0\\uDB40\\uDC00-\\uDB43\\uDFFF]";

  /// Matches a legitimate sequence (group 1), a stray space (group 2) or an invisible character.
  /// Every page passes this pattern to `page.js` for the names of uploads, so its syntax must be
  /// valid in both Java and JavaScript.
  public static final String PATTERN =
      "(" + LEGITIMATE_SEQUENCE + ")|(" + STRAY_SPACE + ")|" + INVISIBLE;

  private static final Pattern SUSPECT = Pattern.compile(PATTERN, Pattern.DOTALL);
  private static final Pattern OVERRIDE = Pattern.compile("[\\u202A-\\u202E\\u2066-\\u2069]");

  private VisibleText() {}

  /// Marks invisible characters and stray spaces in a name or a path.
  static String name(String name) {
    return mark(name, true);
  }

  /// Marks invisible characters in a sentence or a command, and leaves its spaces alone.
  static String text(String text) {
    return mark(text, false);
  }

  /// Marks only the characters that override, embed or isolate the direction of writing.
  static String markDirectionOverrides(String text) {
    return OVERRIDE.matcher(text).replaceAll(VisibleText::codePoint);
  }

  private static String mark(String text, boolean markStraySpaces) {
    return SUSPECT
        .matcher(text)
        .replaceAll(match -> {
          if (match.group(1) != null || (match.group(2) != null && !markStraySpaces)) {
            return Matcher.quoteReplacement(match.group());
          }
          return match.group().equals(" ") ? "␣" : codePoint(match);
        });
  }

  private static String codePoint(MatchResult match) {
    return String.format(Locale.ROOT, "⟨U+%04X⟩", match.group().codePointAt(0));
  }
}
