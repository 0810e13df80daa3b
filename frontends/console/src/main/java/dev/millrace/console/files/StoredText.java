package dev.millrace.console.files;

import dev.millrace.model.ObjectInfo;
import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.TextFile;
import java.util.Optional;
import java.util.stream.IntStream;

/// Tells text files from binary ones for previews and comparisons.
final class StoredText {
  private StoredText() {}

  /// Decodes the first bytes of a file. Returns empty if they are not text, because they contain a
  /// NUL, or more than 5% of them are unusual control characters.
  ///
  /// @param chosen the encoding that the user has chosen, which overrides an HTML file's own
  /// @throws InvalidTextException if the bytes look like text, but are invalid in their encoding
  static Optional<String> decode(ObjectInfo file, byte[] head, Optional<String> chosen) {
    Optional<String> encoding =
        chosen.isEmpty() && StoredPage.isHtml(file.key().value())
            ? HtmlEncoding.declaredIn(head)
            : chosen;
    try {
      return Optional.of(TextFile.decode(head, encoding, head.length >= file.sizeBytes()))
          .filter(text -> isText(text.chars().toArray()));
    } catch (InvalidTextException e) {
      if (isText(IntStream.range(0, head.length).map(i -> head[i] & 0xff).toArray())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static boolean isText(int[] chars) {
    long controls =
        IntStream.of(chars).filter(c -> c < ' ' && "\t\n\f\r\033".indexOf(c) < 0).count();
    return IntStream.of(chars).noneMatch(c -> c == 0) && controls <= chars.length / 20;
  }
}
