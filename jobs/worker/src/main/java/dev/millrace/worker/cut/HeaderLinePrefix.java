package dev.millrace.worker.cut;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognizes the header lines of a text file by their prefix, such as `#` in VCF or `@` in SAM.
/// Lines are bytes, read as ISO 8859-1. A byte order mark before a line is ignored. Immutable.
public final class HeaderLinePrefix {
  /// The maximum size of a header. It is large because a draft genome has a header line for each of
  /// its 100,000 contigs.
  public static final int MAX_BYTES = (int) (16 * ByteUnits.MIB);

  public static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  /// Matches the two kinds of VCF header line: `##key=value`, and the `#CHROM` line of columns.
  public static final HeaderLinePrefix VCF = new HeaderLinePrefix("#", "#[^=\t]*+=|CHROM\t");

  /// Requires a SAM record type after the `@`, because FASTQ read names also begin with `@`, and
  /// tools convert SAM to FASTQ.
  public static final HeaderLinePrefix SAM = new HeaderLinePrefix("@", "(HD|SQ|RG|PG|CO)\t");

  /// Enough bytes of an input to tell its format.
  private static final int FORMAT_PROBE_BYTES = 32;

  private final String prefix;
  private final byte[] prefixBytes;
  private final Pattern pattern;

  /// @param rest a regular expression for the text that must follow the prefix. Only [#matches]
  ///   applies it, and the other methods look at the prefix alone
  private HeaderLinePrefix(String prefix, String rest) {
    this.prefix = prefix;
    this.prefixBytes = prefix.getBytes(UTF_8);
    this.pattern =
        Pattern.compile(
            "("
                + BYTE_ORDER_MARK
                + ")?"
                + Pattern.quote(new String(prefixBytes, ISO_8859_1))
                + "("
                + rest
                + ")");
  }

  /// Returns an instance that matches every line beginning with `prefix`, which must not be empty.
  public static HeaderLinePrefix of(String prefix) {
    return new HeaderLinePrefix(prefix, "");
  }

  /// Returns `VCF` or `SAM` if the text begins with the header of that format.
  public static Optional<HeaderLinePrefix> ofFormat(String text) {
    if (text.startsWith(
        "##fileformat=VCF", text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0)) {
      return Optional.of(VCF);
    }
    return Optional.of(SAM).filter(sam -> sam.matches(text));
  }

  static Optional<HeaderLinePrefix> ofFormat(InputBytes input) {
    return ofFormat(new String(input.copy(0, FORMAT_PROBE_BYTES), ISO_8859_1));
  }

  public String prefix() {
    return prefix;
  }

  /// The command-line option that selects this kind of header.
  public String option() {
    return "--header-prefix '" + Text.printable(prefix) + "'";
  }

  /// Whether a line with this first byte can match.
  public boolean mayBegin(byte first) {
    return first == prefixBytes[0] || first == (byte) BYTE_ORDER_MARK.charAt(0);
  }

  public boolean matches(String line) {
    return pattern.matcher(line).lookingAt();
  }

  /// Returns boundaries that allow an input to be split only before lines without the prefix.
  /// Otherwise a task's input could begin with such a line, which would look like part of the
  /// header.
  RecordBoundaries nonHeaderLineBoundaries() {
    return (input, line) -> !input.startsWith(line, prefixBytes);
  }

  /// Returns the length in bytes of an input's header: its leading lines that begin with the
  /// prefix.
  int headerLength(InputBytes input) {
    long end = 0;
    long line =
        input.startsWith(0, BYTE_ORDER_MARK.getBytes(ISO_8859_1)) ? BYTE_ORDER_MARK.length() : 0;
    while (input.startsWith(line, prefixBytes)) {
      end = input.lineEnd(line);
      line = end;
      if (end > MAX_BYTES) {
        throw tooLong("'" + Text.printable(input.label()) + "'");
      }
    }
    return (int) end;
  }

  public static MillraceException tooLong(String what) {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "%s: its header is longer than %s: use --split whole, without --header-prefix"
            .formatted(what, ByteUnits.format(MAX_BYTES)));
  }
}
