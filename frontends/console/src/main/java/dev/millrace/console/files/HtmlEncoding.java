package dev.millrace.console.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.charset.Charset;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the encoding that an HTML file declares in a `meta` element or an XML declaration.
final class HtmlEncoding {
  /// How many bytes are searched. The standard asks for 1,024, but browsers also accept a
  /// declaration that comes after a long comment or style sheet.
  static final int HEAD_BYTES = 1 << 16;

  /// Group 1 is a declared name. Comments are matched only so that they are skipped.
  private static final Pattern DECLARATION =
      Pattern.compile(
          "(?is)<!--.*?(?:-->|\\z)|<(?:meta\\s[^<>]{0,300}?charset|\\?xml\\s[^<>]{0,100}?encoding)\\s*+=[\\s\"']*+([a-z0-9][\\w.:-]{0,40})");

  /// The encodings that browsers use in place of a declared one (WHATWG Encoding Standard, section
  /// 4.2). Each is a superset.
  private static final Map<String, String> SUPERSETS =
      Map.of(
          "ISO-8859-1", "windows-1252",
          "US-ASCII", "windows-1252",
          "ISO-8859-9", "windows-1254",
          "Shift_JIS", "windows-31j",
          "GB2312", "GBK");

  private HtmlEncoding() {}

  /// Returns the first declared encoding that Java supports. UTF-16 is ignored, because a file in
  /// which the declaration can be read as ASCII is not in that encoding.
  static Optional<String> declaredIn(byte[] head) {
    return DECLARATION
        .matcher(new String(head, 0, Math.min(head.length, HEAD_BYTES), ISO_8859_1))
        .results()
        .flatMap(match -> Optional.ofNullable(match.group(1)).stream())
        .filter(Charset::isSupported)
        .map(name -> Charset.forName(name).name())
        .map(name -> SUPERSETS.getOrDefault(name, name))
        .filter(name -> Charset.isSupported(name) && !name.matches(".*UTF-(?:16|32).*"))
        .findFirst();
  }
}
