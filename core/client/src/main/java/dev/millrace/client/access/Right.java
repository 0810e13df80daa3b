package dev.millrace.client.access;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A permission on the files of a bucket or folder.
public enum Right {
  READ,
  WRITE,
  DELETE,
  /// Creating share links for the files. This also requires [#READ].
  SHARE;

  /// Parses `read,write`, or `all`.
  ///
  /// @throws MillraceException INVALID_ARGUMENT for another word
  public static Set<Right> parseAll(String words) {
    Set<Right> rights = EnumSet.noneOf(Right.class);
    for (String word : words.toUpperCase(Locale.ROOT).split(",", -1)) {
      List<Right> matching =
          Stream.of(values())
              .filter(right -> word.strip().equals("ALL") || word.strip().equals(right.name()))
              .toList();
      if (matching.isEmpty()) {
        throw MillraceException.invalid(
            "permissions '%s': unknown: use one or more of read,write,delete,share, or all"
                .formatted(Text.printable(words)));
      }
      rights.addAll(matching);
    }
    return rights;
  }

  /// Writes rights in the form that [#parseAll] reads.
  public static String words(Set<Right> rights) {
    return rights.stream().sorted().map(Right::word).collect(Collectors.joining(","));
  }

  /// The name in lower case.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
