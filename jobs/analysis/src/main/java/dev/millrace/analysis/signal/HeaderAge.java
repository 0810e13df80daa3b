package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.analysis.template.Age;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Source;
import dev.millrace.tables.TimeFormat;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the age that a signal recording states: in the comments of a WFDB header, or as the date
/// of birth in an EDF+ or BDF+ header.
public final class HeaderAge {
  private static final int WFDB_BYTES = 1 << 16;
  private static final int EDF_FIELD_BYTES = 80;
  private static final int EDF_PATIENT_OFFSET = 8;
  private static final Pattern EDF_DATE = Pattern.compile("\\d\\d-[A-Za-z]{3}-\\d{4}");

  private HeaderAge() {}

  /// Explains why the template's limits are not meant for the person, if the header shows that.
  public static Optional<String> mismatch(Source main, Template template) {
    return (Signals.isWfdb(main.name()) ? inComments(main) : inEdf(main))
        .flatMap(age -> age.mismatchWith(template));
  }

  private static Optional<Age> inComments(Source header) {
    List<String> comments =
        ascii(header, 0, WFDB_BYTES).lines().filter(line -> line.strip().startsWith("#")).toList();
    return Age.inLines(comments, /* recorded= */ Optional.empty());
  }

  /// The patient field has the date of birth, and the field after it has the start date.
  private static Optional<Age> inEdf(Source file) {
    Optional<LocalDate> recorded =
        dateIn(file, EDF_PATIENT_OFFSET + EDF_FIELD_BYTES)
            .map(DateText::parse)
            .map(date -> date.epochMicrosIn(TimeFormat.DAY_FIRST))
            .filter(micros -> micros != DateText.NONE)
            .map(micros -> LocalDate.ofEpochDay(Math.floorDiv(micros, DateText.DAY_MICROS)));
    return dateIn(file, EDF_PATIENT_OFFSET).flatMap(born -> Age.of("born", born, recorded));
  }

  private static Optional<String> dateIn(Source file, int offset) {
    return Optional.of(EDF_DATE.matcher(ascii(file, offset, EDF_FIELD_BYTES)))
        .filter(Matcher::find)
        .map(Matcher::group);
  }

  private static String ascii(Source file, int offset, int length) {
    return new String(file.bytes(offset, length), ISO_8859_1);
  }
}
