package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.millrace.instructions.BasicRegex.BadPatternException;
import java.io.IOException;
import java.lang.ref.SoftReference;

/// A line pattern that is matched by the RE2 regular expression library. Each input byte is treated
/// as the ISO 8859-1 character with the same number.
///
/// The compiled expression can be a thousand times as large as its text, and a job holds on to its
/// pattern until the job ends. The compiled form is therefore dropped when memory is short, and
/// compiled again for the next task.
final class Re2LinePattern implements LinePattern {
  private static final int FLAGS = Pattern.LONGEST_MATCH | Pattern.DISABLE_UNICODE_GROUPS;

  private final String regex;
  private volatile SoftReference<Pattern> compiled;

  private Re2LinePattern(String regex, Pattern pattern) {
    this.regex = regex;
    this.compiled = new SoftReference<>(pattern);
  }

  static Re2LinePattern of(String regex) throws BadPatternException {
    try {
      return new Re2LinePattern(regex, Pattern.compile(regex, FLAGS));
    } catch (PatternSyntaxException e) {
      throw new BadPatternException(String.valueOf(e.getDescription()));
    }
  }

  @Override
  public Finder finder() {
    Pattern pattern = compiled.get();
    if (pattern == null) {
      pattern = Pattern.compile(regex, FLAGS);
      compiled = new SoftReference<>(pattern);
    }
    return new Re2Finder(pattern);
  }

  private record Re2Finder(Pattern pattern) implements Finder {
    @Override
    public boolean matches(byte[] bytes, int start, int end) {
      return pattern.matcher(new String(bytes, start, end - start, ISO_8859_1)).find();
    }

    @Override
    public void forEachMatch(byte[] bytes, int start, int end, PartUse use) throws IOException {
      String line = new String(bytes, start, end - start, ISO_8859_1);
      Matcher matcher = pattern.matcher(line);
      int from = 0;
      while (from <= line.length() && matcher.find(from)) {
        if (matcher.end() > matcher.start()) {
          use.part(start + matcher.start(), start + matcher.end());
          from = matcher.end();
        } else {
          from = matcher.end() + 1;
        }
      }
    }
  }
}
