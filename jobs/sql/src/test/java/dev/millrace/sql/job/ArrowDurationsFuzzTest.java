package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.testkit.FuzzTarget;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The input is the Arrow schema in the footer of a Parquet file.
final class ArrowDurationsFuzzTest extends FuzzTarget {
  /// The column `Laps`, a list of durations in microseconds, as pyarrow writes it.
  private static final byte[] SCHEMA =
      Base64.getDecoder()
          .decode(
              "/////6gAAAAQAAAAAAAKAAwABgAFAAgACgAAAAABBAAMAAAACAAIAAAABAAIAAAABAAAAAEAAAAEAAAA0P///wAAAQwUAAAAIAAAAAQAAAABAAAAKAAAAAQAAABMYXBzAAAAAAQABAAEAAAAEAAUAAgABgAHAAwAAAAQABAAAAAAAAESEAAAABwAAAAEAAAAAAAAAAQAAABpdGVtAAAGAAgABgAGAAAAAAACAAAAAAA=");

  @Test
  void theSampleHasItsDuration() {
    assertThat(durations(SCHEMA)).isEqualTo(Map.of(List.of("laps", "[]"), 1_000_000L));
  }

  @Override
  protected List<byte[]> samples() {
    return List.of(SCHEMA);
  }

  @Override
  protected void parse(byte[] input) {
    durations(input);
  }

  private static Map<List<String>, Long> durations(byte[] schema) {
    byte[] value = Base64.getEncoder().encode(schema);
    byte[] key = "\u0018\fARROW:schema\u0018".getBytes(UTF_8);
    var file =
        ByteBuffer.allocate(key.length + 2 + value.length + 8).order(ByteOrder.LITTLE_ENDIAN);
    file.put(key).put((byte) (value.length | 0x80)).put((byte) (value.length >> 7)).put(value);
    file.putInt(file.position()).put("PAR1".getBytes(UTF_8));
    return ArrowDurations.unitsPerSecondByPath(Source.of("a.parquet", file.array()));
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof UnreadableTableException;
  }
}
