package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Draws shell pipelines of the standard tools, and inputs that are hard for them.
public final class RandomPipelines {
  private static final List<String> PER_LINE =
      lines(
          """
          cat
          cut -d' ' -f2
          cut -d, -f1,3-
          cut -s -d, -f2
          cut -c2-5
          cut -d$'\\t' --complement -f1
          grep a
          grep -v a
          grep -i s
          grep -o an
          grep -F .
          grep -a é
          LC_ALL=C grep -v 1
          grep absent
          grep -E '^[a-c]+|[0-9]$'
          grep -ow "[A-Za-z]*"
          grep -e a -e 1
          egrep -vx '.{0,3}'
          tr a-z A-Z
          tr '[:upper:]' '[:lower:]'
          tr -cs A-Za-z '\\n'
          tr -sc '[A-Z][a-z]' '[\\012*]'
          tr ' ,' '\\n'
          tr -s ' ' '\\n'
          tr -s '\\n'
          tr -s a-z
          tr -d '[:punct:]\\r'
          tr -cd 'a-m\\n'
          tr -d '\\000'
          tr -ds a b
          tr abc- 'x[y*]z'
          tr -c '[:alnum:]\\n' _
          sed s/a/X/g
          sed 's/ /, /'
          sed -E 's|,||g'
          sed -e 's/aa/$1.a/g'
          sed s/b//
          sed -E 's/([a-z]+) (.*)/\\2\\n\\1/'
          sed -n '/[0-9]/p'
          sed '/^$/d; s|.*,||'
          sed 's/.*//'
          awk '{print $1}'
          awk '{ print $3, $1; }'
          awk -F, '{print $2}'
          awk -F'\\t' '{print $1,$2}'
          awk 'NF > 1 && /a/ {print $NF, length($0)}'
          awk -v OFS=: '{$1 = ""; print}'
          rev
          """);

  private static final List<String> COMBINED =
      lines(
          """
          sort
          sort -r
          sort -n
          sort -u
          sort -ru
          sort -nu
          sort -f
          sort -h
          sort -t, -k2,2n
          sort -s -k1,1
          sort -k2b,2r -k1,1d
          sort | uniq
          sort | uniq -c
          sort -n | uniq -c
          sort -fr | uniq -c
          sort -u | uniq -c
          sort -s -k1,1 | uniq -c
          sort | uniq -c | sort -rn | head
          sort | uniq -c | sort -s -k1,1n | head -n 3
          sort -rn | head -5
          sort -fu | sed 7q
          sort -s -k2,2 | head -n 4
          wc -l
          wc -c
          wc -w
          wc
          grep -c a
          grep -vc '^[a-z]'
          head -n 3
          head
          tail -n 4
          tr -d '\\n'
          tr '\\n' ' '
          """);

  private static final List<String> UNSPLITTABLE =
      lines(
          """
          uniq -c
          uniq -d
          tail -n +2
          head -n -1
          sort -V
          sed 1d
          sed '$d'
          sed -n '/a/,/b/p'
          awk 'NR % 2'
          awk '!seen[$1]++'
          awk '/a/,/1/'
          awk '{n += NF} END {print n}'
          awk '{printf "%s", $1}'
          grep -n a
          grep -m2 a
          grep -A1 b
          tr -s '\\n' ' '
          paste - -
          cat -n
          md5sum
          """);

  private static final List<String> WORDS =
      List.of(
          "a",
          "an",
          "banana",
          "A",
          "Sam",
          "b",
          "1",
          "01",
          "1.0",
          "-3",
          "10",
          "2K",
          "",
          "x.y",
          "é",
          "ſ",
          "averyveryverylongword",
          "averyveryverylongwore");

  private static final List<String> SEPARATORS = List.of(" ", " ", " ", ",", "\t", "  ");

  private final SplittableRandom random;

  public RandomPipelines(SplittableRandom random) {
    this.random = random;
  }

  private static List<String> lines(String text) {
    return text.lines().toList();
  }

  /// Every stage that [#pipeline] may use.
  public static List<String> stages() {
    return Stream.of(PER_LINE, COMBINED, UNSPLITTABLE).flatMap(List::stream).toList();
  }

  public String pipeline() {
    List<String> stages = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      stages.add(pick(PER_LINE));
    }
    if (stages.isEmpty() || random.nextInt(5) > 0) {
      stages.add(pick(random.nextInt(6) > 0 ? COMBINED : UNSPLITTABLE));
    }
    if (random.nextInt(3) == 0) {
      stages.add(pick(stages()));
    }
    return String.join(" | ", stages);
  }

  /// Returns a text that may have empty lines, carriage returns, bytes that aren't UTF-8, and no
  /// final line feed. It has no NUL, because what `grep` prints before one depends on the size of
  /// its reads.
  public byte[] text(int lines) {
    boolean ascii = random.nextBoolean();
    boolean damaged = !ascii && random.nextInt(3) == 0;
    String lineEnd = random.nextInt(6) == 0 ? "\r\n" : "\n";
    var text = new ByteArrayOutputStream();
    for (int line = 0; line < lines; line++) {
      for (int words = random.nextInt(5); words > 0; words--) {
        String word =
            random.nextInt(8) == 0 ? Integer.toString(random.nextInt(lines)) : pick(WORDS);
        text.writeBytes(
            (word + (words > 1 ? pick(SEPARATORS) : "")).getBytes(ascii ? US_ASCII : UTF_8));
      }
      if (damaged && random.nextInt(lines) < 2) {
        text.write(0xE9);
      }
      if (line < lines - 1 || random.nextInt(3) > 0) {
        text.writeBytes(lineEnd.getBytes(US_ASCII));
      }
    }
    return text.toByteArray();
  }

  /// Joins text files as a command receives them.
  public static byte[] joined(List<byte[]> files) {
    var all = new ByteArrayOutputStream();
    for (int i = 0; i < files.size(); i++) {
      byte[] file = files.get(i);
      all.writeBytes(file);
      if (i < files.size() - 1 && file.length > 0 && file[file.length - 1] != '\n') {
        all.write('\n');
      }
    }
    return all.toByteArray();
  }

  /// Whether a job with this pipeline must fail: its last stage fails, or an earlier one does for
  /// another reason than SIGPIPE or a `grep` without a match.
  public static boolean mustFail(String pipeline, byte[] input) throws IOException {
    List<String> stages = List.of(pipeline.split(" \\| ", -1));
    String statuses =
        new String(
            Bash.run(pipeline + " > /dev/null; echo ${PIPESTATUS[@]}", input).output(), UTF_8);
    List<String> each = List.of(statuses.strip().split(" ", -1));
    for (int i = 0; i < each.size() - 1; i++) {
      String status = each.get(i);
      if (!status.equals("0")
          && !status.equals("141")
          && !(status.equals("1") && stages.get(i).contains("grep"))) {
        return true;
      }
    }
    return !each.getLast().equals("0");
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
