package dev.millrace.console.jobs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Turns a program's output into the text that a terminal would end up showing, with its colours.
///
/// For example, `10%\r20%\n` becomes the line `20%`. Cursor movements stay within the text that was
/// already written, so the result is never much larger than the output. Escape sequences without a
/// meaning here, such as links and window titles, are dropped. The result is still plain text,
/// which the template escapes.
public final class TerminalText {
  /// A run of characters with the same style.
  ///
  /// @param classes the CSS classes, or an empty string for plain text
  public record Span(String text, String classes) {}

  /// The style of a character.
  ///
  /// @param colour an index into `COLOURS`, or -1 for the default
  private record Style(int colour, boolean bold) {
    static final Style PLAIN = new Style(/* colour= */ -1, /* bold= */ false);

    String classes() {
      return ((colour < 0 ? "" : "ansi-" + COLOURS.get(colour)) + (bold ? " ansi-bold" : ""))
          .strip();
    }
  }

  private record Cell(String text, Style style) {
    static final Cell BLANK = new Cell(" ", Style.PLAIN);
  }

  /// The ANSI colours, in an order in which bits 0, 1 and 2 of the index stand for red, green and
  /// blue.
  private static final List<String> COLOURS =
      List.of("black", "red", "green", "yellow", "blue", "magenta", "cyan", "white");

  /// Matches an escape sequence. The three alternatives are:
  /// - a control sequence (ECMA-48) such as `ESC[1;31m`, for which group 1 holds the parameters
  ///   (`1;31`) and group 2 the command letter (`m`);
  /// - an operating system command, which begins with `ESC]` and sets a window title, for example;
  /// - any other escape sequence.
  ///
  /// Each terminator is optional, because a running task's log may end in the middle of a sequence.
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\e(?:\\[([0-?]*+)[ -/]*+([@-~])?|\\][^\\a\\e\\n]*+(?:\\a|\\e\\\\)?|[ -/]*+[0-~]?)");

  /// How far the cursor may move beyond the end of its line.
  private static final int MAX_GAP = 16;

  private final List<List<Cell>> lines = new ArrayList<>(List.of(new ArrayList<>()));
  private Style style = Style.PLAIN;
  private int row;
  private int column;

  private TerminalText() {}

  /// Renders the output, without its final line break.
  public static List<Span> of(String output) {
    var terminal = new TerminalText();
    Matcher escape = ESCAPE.matcher(output);
    for (int i = 0; i < output.length(); ) {
      int character = output.codePointAt(i);
      if (character == 0x1b && escape.region(i, output.length()).lookingAt()) {
        // Execute only complete control sequences with numeric parameters. Private ones, such as
        // `ESC[?25l`, are dropped.
        if (escape.group(2) != null && escape.group(1).matches("[0-9;:]*")) {
          terminal.control(escape.group(2).charAt(0), numbers(escape.group(1)));
        }
        i = escape.end();
      } else {
        terminal.write(character);
        i += Character.charCount(character);
      }
    }
    return terminal.spans();
  }

  /// Parses a control sequence's parameters. An omitted number counts as 0, and a huge one is
  /// capped. A colour can be written as `38;2;255;0;0` or as `38:2::255:0:0`. The empty field in
  /// the second form is removed, so that both give the same numbers.
  private static List<Integer> numbers(String parameters) {
    return Stream.of(parameters.replace("::", ":").split("[;:]", -1))
        .map(it -> it.isEmpty() ? 0 : it.length() > 6 ? 999_999 : Integer.parseInt(it))
        .toList();
  }

  private void write(int character) {
    switch (character) {
      case '\n' -> {
        if (++row == lines.size()) {
          lines.add(new ArrayList<>());
        }
        column = 0;
      }
      case '\r' -> column = 0;
      case '\b' -> column = Math.max(0, column - 1);
      case 0x07 -> {} // the bell
      default -> {
        List<Cell> line = lines.get(row);
        while (line.size() <= column) {
          line.add(Cell.BLANK);
        }
        boolean control = Character.isISOControl(character) && character != '\t';
        String text = control ? "\\x%02x".formatted(character) : Character.toString(character);
        line.set(column++, new Cell(text, style));
      }
    }
  }

  /// Executes a control sequence. `A` to `D` move the cursor up, down, right and left. `E` and `F`
  /// move it to the start of a later or earlier line, and `G` to a column counted from 1.
  private void control(char command, List<Integer> numbers) {
    int count = Math.max(1, numbers.getFirst());
    switch (command) {
      case 'A' -> moveTo(row - count, column);
      case 'B' -> moveTo(row + count, column);
      case 'C' -> moveTo(row, column + count);
      case 'D' -> moveTo(row, column - count);
      case 'E' -> moveTo(row + count, 0);
      case 'F' -> moveTo(row - count, 0);
      case 'G' -> moveTo(row, count - 1);
      case 'K' -> erase(numbers.getFirst());
      case 'm' -> applyStyleCodes(numbers);
      default -> {} // clearing the screen, for example, must not hide the log
    }
  }

  private void moveTo(int nextRow, int nextColumn) {
    row = Math.clamp(nextRow, 0, lines.size() - 1);
    column = Math.clamp(nextColumn, 0, lines.get(row).size() + MAX_GAP);
  }

  /// Erases part of the current line.
  ///
  /// @param part 0 erases from the cursor to the end of the line, 1 up to the cursor, and 2 all
  private void erase(int part) {
    List<Cell> line = lines.get(row);
    if (part == 1) {
      line.subList(0, Math.min(line.size(), column + 1)).replaceAll(_ -> Cell.BLANK);
    } else {
      line.subList(part == 0 ? Math.min(line.size(), column) : 0, line.size()).clear();
      moveTo(row, column);
    }
  }

  /// Applies a “select graphic rendition” sequence. Backgrounds are ignored, to keep the contrast.
  ///
  /// Code 0 resets the style, and 1 and 22 turn bold on and off. Codes 30 to 37 select a colour, 90
  /// to 97 its bright variant, and 39 the default. Codes 38 (text), 48 (background) and 58
  /// (underline) are followed by a colour, as either `5;INDEX` or `2;RED;GREEN;BLUE`.
  private void applyStyleCodes(List<Integer> codes) {
    for (int i = 0; i < codes.size(); i++) {
      int code = codes.get(i);
      if (code == 0) {
        style = Style.PLAIN;
      } else if (code == 1 || code == 22) {
        style = new Style(style.colour(), code == 1);
      } else if (code == 38 || code == 48 || code == 58) {
        // The colour's values follow the `2` or `5`. Apply a text colour, and skip the others.
        int length = i + 1 < codes.size() && codes.get(i + 1) == 2 ? 3 : 1;
        if (code == 38 && i + 1 + length < codes.size()) {
          style = new Style(nearest(codes.subList(i + 2, i + 2 + length)), style.bold());
        }
        i += 1 + length;
      } else if (code / 10 == 3 || (code >= 90 && code <= 97)) {
        style = new Style(code == 39 ? -1 : code % 10, style.bold());
      }
    }
  }

  /// Returns the index of the nearest basic colour, or -1 for the palette's greys.
  ///
  /// @param colour either one index into the 256-colour palette, or red, green and blue values
  private static int nearest(List<Integer> colour) {
    int first = colour.getFirst();
    if (colour.size() == 1) {
      // The palette has 8 basic and 8 bright colours, then a 6 × 6 × 6 cube of red, green and blue
      // levels (16 to 231), and then greys.
      int cube = first - 16;
      return first < 16
          ? first % COLOURS.size()
          : first > 231 ? -1 : nearest(List.of(cube / 36, cube / 6 % 6, cube % 6));
    }
    // Set the bit of each component that is more than half as strong as the strongest one.
    int half = Math.max(first, Math.max(colour.get(1), colour.get(2))) / 2;
    return (first > half ? 1 : 0) + (colour.get(1) > half ? 2 : 0) + (colour.get(2) > half ? 4 : 0);
  }

  /// Drops trailing empty lines, and joins consecutive cells of the same style into spans.
  private List<Span> spans() {
    while (!lines.isEmpty() && lines.getLast().isEmpty()) {
      lines.removeLast();
    }
    List<Span> spans = new ArrayList<>();
    var text = new StringBuilder();
    Style current = Style.PLAIN;
    for (int i = 0; i < lines.size(); i++) {
      text.append(i == 0 ? "" : "\n");
      for (Cell cell : lines.get(i)) {
        if (!cell.style().equals(current) && !text.isEmpty()) {
          spans.add(new Span(text.toString(), current.classes()));
          text.setLength(0);
        }
        current = cell.style();
        text.append(cell.text());
      }
    }
    if (!text.isEmpty()) {
      spans.add(new Span(text.toString(), current.classes()));
    }
    return spans;
  }
}
