package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.worker.cut.HeaderLinePrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Merges the headers that several executions of a command printed, for `--header-prefix`. The
/// result is the first header, plus the lines that appear only in later ones. A shared last line
/// stays last, because it lists the columns.
///
/// In VCF and SAM, two lines count as the same when they declare the same thing, such as one contig
/// or the command line of one tool. Text is bytes, read as ISO 8859-1. Not thread-safe.
final class MergedHeader {
  private static final int SHOWN_CHARACTERS = 120;

  /// Matches what a VCF or SAM header line declares. The groups together identify it, such as
  /// `##contig=<ID=chr1` in VCF, or `@SQ` and `SN:chr1` in SAM.
  private static final Pattern SUBJECT =
      Pattern.compile(
          "(##[^=]++=<ID=[^,>]*+|##[^=]++=(?!<)|#CHROM|@HD)|(@SQ|@RG|@PG).*?(\t(?:SN|ID):[^\t]*+)");

  /// Matches the parts of a declaration on which the meaning of the records depends, such as a
  /// contig's `length=` or a read group's `SM:`.
  private static final Pattern MEANING =
      Pattern.compile("^#CHROM.*|(?<=,)(length|Number|Type)=[^,>]*|(?<=\t)(LN|SM):[^\t]*");

  private final List<String> lines = new ArrayList<>();

  /// The first line seen for each *subject*. A line's subject is what it declares ([#SUBJECT]), or
  /// its whole text if that isn't recognized.
  private final Map<String, String> bySubject = new HashMap<>();

  /// Whether the first header was VCF or SAM.
  private boolean knownFormat;

  private long sizeBytes;

  /// Merges in another header.
  ///
  /// @param header whole lines, each ending with a line feed
  /// @throws MillraceException BAD_INPUT if it contradicts an earlier header
  void add(String header) {
    if (header.isEmpty()) {
      return;
    }
    boolean first = lines.isEmpty();
    knownFormat |= first && HeaderLinePrefix.ofFormat(header).isPresent();
    List<String> given = List.of(header.substring(0, header.length() - 1).split("\n", -1));
    List<String> added = new ArrayList<>();
    for (String line : given) {
      String plain = normalize(line);
      String earlier = bySubject.putIfAbsent(subject(plain), plain);
      if (first || earlier == null) {
        added.add(first ? line : line.replace(HeaderLinePrefix.BYTE_ORDER_MARK, ""));
        sizeBytes += line.length() + 1;
      } else if (!earlier.equals(plain)) {
        requireSameMeaning(earlier, plain);
      }
    }
    if (sizeBytes > HeaderLinePrefix.MAX_BYTES) {
      throw HeaderLinePrefix.tooLong("the result");
    }
    boolean sameLast = !first && normalize(lines.getLast()).equals(normalize(given.getLast()));
    lines.addAll(lines.size() - (sameLast ? 1 : 0), added);
  }

  byte[] bytes() {
    return (lines.isEmpty() ? "" : String.join("\n", lines) + "\n").getBytes(ISO_8859_1);
  }

  private static String normalize(String line) {
    return line.replace(HeaderLinePrefix.BYTE_ORDER_MARK, "").stripTrailing();
  }

  private String subject(String line) {
    Matcher found = SUBJECT.matcher(line);
    if (!knownFormat || !found.lookingAt()) {
      return line;
    }
    return found.group(1) != null ? found.group(1) : found.group(2) + found.group(3);
  }

  /// Fails if two lines declare the same subject in conflicting ways, such as one contig with two
  /// different lengths. A line that merely omits some of the other's details is no conflict.
  private static void requireSameMeaning(String first, String other) {
    Set<String> ofFirst = meaning(first);
    Set<String> ofOther = meaning(other);
    if (!ofFirst.containsAll(ofOther) && !ofOther.containsAll(ofFirst)) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "--header-prefix: one header has %s, and another %s: their records don't fit under one header; use --each instead"
              .formatted(quoteForError(first), quoteForError(other)));
    }
  }

  private static Set<String> meaning(String line) {
    return MEANING.matcher(line).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  private static String quoteForError(String line) {
    String begin = line.substring(0, Math.min(line.length(), SHOWN_CHARACTERS)).replace('\t', ' ');
    return "'" + Text.printable(new String(begin.getBytes(ISO_8859_1), UTF_8)) + "'";
  }
}
