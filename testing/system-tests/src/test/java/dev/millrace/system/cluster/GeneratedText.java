package dev.millrace.system.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Writes reproducible text in which, as in prose, a few words are frequent and most are rare.
final class GeneratedText {
  private static final int VOCABULARY = 30_000;
  private static final int WORDS_PER_LINE = 10;

  private GeneratedText() {}

  /// Writes a file of exactly `size` bytes, which ends with a line break.
  static Path write(Path file, int size) throws IOException {
    var random = new SplittableRandom(size);
    List<String> words =
        Stream.concat(Stream.of("the"), Stream.generate(() -> word(random)))
            .limit(VOCABULARY)
            .toList();
    var text = new StringBuilder(size);
    while (text.length() < size) {
      text.append(words.get((int) Math.pow(VOCABULARY, random.nextDouble()) - 1));
      text.append(random.nextInt(WORDS_PER_LINE) == 0 ? '\n' : ' ');
    }
    text.setLength(size - 1);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text.append('\n'));
  }

  private static String word(SplittableRandom random) {
    int[] letters = random.ints(random.nextInt(2, 9), 'a', 'z' + 1).toArray();
    return new String(letters, 0, letters.length);
  }
}
