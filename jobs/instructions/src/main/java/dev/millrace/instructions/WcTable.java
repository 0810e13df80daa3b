package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.program.Combine.InputFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Prints counts in the same format as `wc` from GNU coreutils 9 does for regular files.
///
/// The columns are lines, words and bytes, separated by a space. They are right-aligned and have
/// the same width. The width is 1 for one input and one column, and otherwise the number of digits
/// in the total size of all inputs. After several inputs there is a line with the totals. A name
/// with a line feed is quoted for the shell.
///
/// @param lines whether to show the line count
/// @param words whether to show the word count
/// @param bytes whether to show the byte count
record WcTable(boolean lines, boolean words, boolean bytes) {
  void print(List<InputFile> inputs, long[] lineCounts, long[] wordCounts, OutputStream out)
      throws IOException {
    long totalBytes = 0;
    long totalLines = 0;
    long totalWords = 0;
    for (int i = 0; i < inputs.size(); i++) {
      totalBytes += inputs.get(i).sizeBytes();
      totalLines += lineCounts[i];
      totalWords += wordCounts[i];
    }
    int columns = (lines ? 1 : 0) + (words ? 1 : 0) + (bytes ? 1 : 0);
    int width = inputs.size() == 1 && columns == 1 ? 1 : Long.toString(totalBytes).length();
    for (int i = 0; i < inputs.size(); i++) {
      InputFile input = inputs.get(i);
      byte[] name = ShellQuoting.quoteIfContainsLineFeed(input.label().getBytes(UTF_8));
      printRow(out, width, lineCounts[i], wordCounts[i], input.sizeBytes(), name);
    }
    if (inputs.size() > 1) {
      printRow(out, width, totalLines, totalWords, totalBytes, "total".getBytes(UTF_8));
    }
  }

  private void printRow(
      OutputStream out, int width, long lineCount, long wordCount, long byteCount, byte[] name)
      throws IOException {
    StringBuilder row = new StringBuilder(64);
    if (lines) {
      column(row, width, lineCount);
    }
    if (words) {
      column(row, width, wordCount);
    }
    if (bytes) {
      column(row, width, byteCount);
    }
    out.write(row.toString().getBytes(ISO_8859_1));
    if (name.length > 0) {
      out.write(' ');
      out.write(name);
    }
    out.write('\n');
  }

  private static void column(StringBuilder row, int width, long value) {
    if (!row.isEmpty()) {
      row.append(' ');
    }
    String digits = Long.toString(value);
    row.repeat(' ', Math.max(0, width - digits.length())).append(digits);
  }
}
