package dev.millrace.console.files;

import dev.millrace.base.MillraceException;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.model.ObjectInfo;
import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.TextFile;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.stream.IntStream;

/// Tells text files from binary ones for previews and comparisons.
final class StoredText {
  private StoredText() {}

  /// Returns the encoding that the user has chosen for a preview, a comparison or a page.
  static Optional<String> chosenEncoding(ConsoleRequest request) {
    Optional<String> name = request.query().optional("encoding").map(String::strip);
    if (name.isPresent()
        && !(name.get().matches("[A-Za-z0-9][\\w.:+-]*") && Charset.isSupported(name.get()))) {
      throw MillraceException.invalid("encoding: unknown name: use one such as windows-1252");
    }
    return name;
  }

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
