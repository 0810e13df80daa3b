package dev.millrace.client.serve;

import dev.millrace.model.ByteRange;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the `Range` header (RFC 9110 section 14.2). Only a single byte range is supported.
/// Anything else is ignored, as the RFC allows, and the whole object is sent.
public final class RangeHeader {
  private static final Pattern SINGLE_RANGE = Pattern.compile("bytes=(\\d{0,18})-(\\d{0,18})");

  private RangeHeader() {}

  public static Optional<ByteRange> parse(String value) {
    Matcher matcher = SINGLE_RANGE.matcher(value.strip());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String first = matcher.group(1);
    String last = matcher.group(2);
    if (first.isEmpty()) {
      return last.isEmpty()
          ? Optional.empty()
          : Optional.of(new ByteRange.Suffix(Long.parseLong(last)));
    }
    long from = Long.parseLong(first);
    if (last.isEmpty()) {
      return Optional.of(new ByteRange.From(from));
    }
    long to = Long.parseLong(last);
    return from <= to ? Optional.of(new ByteRange.Between(from, to)) : Optional.empty();
  }
}
