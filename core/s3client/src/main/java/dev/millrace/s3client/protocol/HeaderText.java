package dev.millrace.s3client.protocol;

import java.util.regex.Pattern;

/// Validates headers that come from a query string or a form, and so may contain arbitrary text.
public final class HeaderText {
  private static final Pattern NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]+");

  private HeaderText() {}

  /// Whether HTTP can carry this header (RFC 9110 section 5).
  public static boolean valid(String name, String value) {
    return NAME.matcher(name).matches()
        && value.chars().noneMatch(c -> (c < ' ' && c != '\t') || c == 0x7f);
  }
}
