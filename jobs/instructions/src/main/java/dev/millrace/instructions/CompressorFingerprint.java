package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.util.ZstdVersion;
import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.zip.Deflater;

/// Tells builds of a compression library apart, such as zlib and zlib-ng, by compressing a fixed
/// sample. Different builds may write different but equally valid bytes, so outputs from two
/// machines can be compared only if their fingerprints are equal. Thread-safe.
final class CompressorFingerprint {
  private static final int SAMPLE_BYTES = 384 * 1024;

  /// One entry for each format and level that has been used.
  private static final Map<String, String> CACHE = new ConcurrentHashMap<>();

  private CompressorFingerprint() {}

  static String gzip(int level) {
    return of(
        "gzip " + level,
        sample -> {
          // The Windows tests run on Java 24, where a Deflater isn't AutoCloseable.
          Deflater deflater = new Deflater(level, /* nowrap= */ true);
          try {
            byte[] compressed = new byte[2 * sample.length];
            deflater.setInput(sample);
            deflater.finish();
            return Arrays.copyOf(compressed, deflater.deflate(compressed));
          } finally {
            deflater.end();
          }
        });
  }

  static String zstd(int level) {
    return of("zstd " + ZstdVersion.VERSION + " " + level, sample -> Zstd.compress(sample, level));
  }

  private static String of(String name, UnaryOperator<byte[]> compress) {
    return CACHE.computeIfAbsent(
        name, _ -> name + " " + Text.hex(Digests.sha256().digest(compress.apply(sample()))));
  }

  /// Returns digits mixed with repeats of many lengths and distances, so that any difference in the
  /// search for matches changes the output. Java specifies the sequence of [Random].
  private static byte[] sample() {
    Random random = new Random(1);
    var text = new StringBuilder();
    while (text.length() < SAMPLE_BYTES) {
      text.append(random.nextInt(100_000)).append(',');
      int from = Math.max(0, text.length() - 1 - random.nextInt(1 << random.nextInt(19)));
      int length = random.nextInt(1 << random.nextInt(10));
      text.append(text.substring(from, Math.min(text.length(), from + length)));
    }
    return text.toString().getBytes(UTF_8);
  }
}
