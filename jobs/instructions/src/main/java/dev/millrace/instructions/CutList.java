package dev.millrace.instructions;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The list of bytes or fields that `cut` selects, such as `1`, `2-4`, `-3` or `5-`, separated by
/// commas or blanks. Order and overlaps make no difference: each position is selected once, in line
/// order.
///
/// @param ranges sorted and non-overlapping; positions start at 1
record CutList(List<Range> ranges) {
  /// @param last inclusive; `Long.MAX_VALUE` for a range that extends to the end of the line
  record Range(long first, long last) {}

  private static final Pattern ELEMENT = Pattern.compile("(\\d*)(?:(-)(\\d*))?");

  /// The maximum number of ranges in a list. Each occupies about 50 bytes until the job ends.
  static final int MAX_RANGES = 50_000;

  /// The largest position that `cut` accepts, 2^64-2.
  private static final BigInteger MAX_POSITION = BigInteger.TWO.pow(64).subtract(BigInteger.TWO);

  static final class BadListException extends Exception {
    private static final long serialVersionUID = 1;

    BadListException(String message) {
      super(message);
    }
  }

  static CutList parse(String list) throws BadListException {
    List<Range> given = new ArrayList<>();
    if (list.chars().filter(c -> c == ',' || c == ' ' || c == '\t').count() >= MAX_RANGES) {
      throw new BadListException("more than " + MAX_RANGES + " positions");
    }
    for (String element : list.split("[, \t]", -1)) {
      Matcher matcher = ELEMENT.matcher(element);
      if (!matcher.matches() || element.isEmpty() || element.equals("-")) {
        throw invalidList();
      }
      // `high` is null if there is no hyphen, as in `3`, and empty for an open range such as `3-`.
      String low = matcher.group(1);
      String high = matcher.group(3);
      long first = low.isEmpty() ? 1 : number(low);
      long last = high == null ? first : high.isEmpty() ? Long.MAX_VALUE : number(high);
      if (first < 1 || last < first) {
        throw invalidList();
      }
      given.add(new Range(first, last));
    }
    return new CutList(merged(given));
  }

  private static BadListException invalidList() {
    return new BadListException("not a list of positions from 1, such as 1,3-5,7-");
  }

  /// Parses a position. Values above 2^63-1 are clamped, which makes no difference because no line
  /// is that long.
  private static long number(String digits) throws BadListException {
    BigInteger number = new BigInteger(digits);
    if (number.compareTo(MAX_POSITION) > 0) {
      throw new BadListException("the position " + digits + " is too large");
    }
    return number.min(BigInteger.valueOf(Long.MAX_VALUE)).longValueExact();
  }

  /// The list of all other positions.
  CutList complement() {
    List<Range> others = new ArrayList<>();
    long from = 1;
    for (Range range : ranges) {
      if (range.first > from) {
        others.add(new Range(from, range.first - 1));
      }
      if (range.last == Long.MAX_VALUE) {
        return new CutList(List.copyOf(others));
      }
      from = range.last + 1;
    }
    others.add(new Range(from, Long.MAX_VALUE));
    return new CutList(List.copyOf(others));
  }

  boolean contains(long position) {
    return ranges.stream().anyMatch(range -> range.first <= position && position <= range.last);
  }

  private static List<Range> merged(List<Range> given) {
    given.sort(Comparator.comparingLong(Range::first));
    List<Range> merged = new ArrayList<>();
    for (Range range : given) {
      Range before = merged.isEmpty() ? null : merged.getLast();
      if (before != null && range.first <= before.last) {
        merged.set(merged.size() - 1, new Range(before.first, Math.max(before.last, range.last)));
      } else {
        merged.add(range);
      }
    }
    return List.copyOf(merged);
  }
}
