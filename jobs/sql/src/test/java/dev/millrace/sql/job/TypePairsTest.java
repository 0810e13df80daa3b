package dev.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.MillraceException;
import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Any two column types that pyarrow writes either merge without changing a value, or raise a
/// question that names the column. Queries that don't use the column always work.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class TypePairsTest {
  private static final String WHOLE_DURATIONS = "durations=intervals";

  private final Map<String, List<String>> alone = new HashMap<>();
  private PlainEngine engine;
  private Map<String, byte[]> files;

  @BeforeAll
  void open(@TempDir Path folder) throws IOException {
    engine = new PlainEngine(folder);
    files = PlainEngine.fixtures("types/");
  }

  @AfterAll
  void close() {
    engine.close();
  }

  private String table(String one, String other) throws IOException {
    engine.put("pair/a.parquet", Objects.requireNonNull(files.get(one + ".parquet")));
    engine.put("pair/b.parquet", Objects.requireNonNull(files.get(other + ".parquet")));
    return "'~pair/'";
  }

  private List<List<String>> pairs() {
    var random = new Random(Seeds.seed("pairs of types"));
    List<String> types = new ArrayList<>(files.keySet());
    types.replaceAll(name -> name.replace(".parquet", ""));
    Collections.shuffle(types, random);
    List<List<String>> pairs = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      for (int j = 0; j < i; j++) {
        pairs.add(List.of(types.get(i), types.get(j)));
      }
    }
    Collections.shuffle(pairs, random);
    return pairs;
  }

  @Test
  void aSampleOfThePairsKeepsItsValuesOrAsks() {
    assertThat(pairs().subList(0, 30)).allSatisfy(this::check);
  }

  @Test
  @Tag("full")
  @Timeout(1200)
  void everyPairKeepsItsValuesOrAsks() {
    assertThat(pairs()).hasSizeGreaterThan(1000).allSatisfy(this::check);
  }

  private void check(List<String> pair) throws IOException {
    String table = table(pair.getFirst(), pair.getLast());
    assertThat(engine.rows("select count(*), sum(id) from " + table)).isEqualTo("6,6");
    List<String> merged;
    try {
      merged = values(table, "if(typeof(v) = 'JSON', to_json(v)->>'$', v::text)");
    } catch (MillraceException e) {
      assertThat(e).hasMessageContainingAll("column v", "types=convert");
      for (String answer : List.of("types=convert", "types=text")) {
        assertThat(engine.rows("select count(v::text) from " + table, answer, WHOLE_DURATIONS))
            .isEqualTo("4");
      }
      return;
    }
    for (int row = 0; row < 6; row++) {
      List<String> own = alone(pair.get(row / 3));
      assertThat(merged.get(row)).isIn(own.get(row % 3), own.get(3 + row % 3));
    }
  }

  /// The three values of a file as text, followed by the same as JSON.
  private List<String> alone(String type) throws IOException {
    if (!alone.containsKey(type)) {
      engine.put(type, Objects.requireNonNull(files.get(type + ".parquet")));
      List<String> forms = new ArrayList<>(values("'~" + type + "'", "v::text"));
      forms.addAll(values("'~" + type + "'", "to_json(v)->>'$'"));
      alone.put(type, forms);
    }
    return alone.get(type);
  }

  private List<String> values(String table, String cell) throws IOException {
    String rows =
        engine.rows(
            "select " + cell + " from " + table + " order by filename, id", WHOLE_DURATIONS);
    return Stream.of(rows.split("\\|", -1)).map(TypePairsTest::canonical).toList();
  }

  /// Removes the differences in notation between equal values of two types.
  private static String canonical(String value) {
    String text = value.replace("true", "1").replace("false", "0").replaceFirst(" 00:00:00$", "");
    return text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?(e.*)?")
        ? new BigDecimal(text).stripTrailingZeros().toString()
        : text.replaceAll("\\.0\\b", "");
  }

  @Test
  void everydayMixturesNeedNoAnswer() throws IOException {
    assertThat(engine.rows("select sum(v) from " + table("bool", "float64") + " where id = 0"))
        .isEqualTo("37.6");
    assertThat(
            engine.rows(
                "select v from " + table("float32", "int32") + " where v >= 36.6 and id = 0"))
        .isEqualTo("36.6");
    table("zoned_ns", "zoned_us");
    engine.putParquet("pair/b.parquet", "select 0 id, timestamptz '2027-01-13 08:00:01Z' v");
    assertThat(engine.rows("select count(distinct v) from '~pair/'")).isEqualTo("2");
    table("zoned_ns", "zoned_us");
    engine.putParquet("pair/a.parquet", "select 0 id, '2027-01-13 08:00:01Z'::timestamptz_ns v");
    assertThat(engine.rows("select max(year(v)) from '~pair/'")).isEqualTo("9999");
  }

  @Test
  void timesWithoutAZoneGetTheQuerysZoneOnRequest() throws IOException {

    for (String zoned : List.of("timestamptz", "timestamptz_ns")) {
      for (String plain : List.of("timestamp", "timestamp_ns")) {
        for (String fraction : List.of("", ".000000001")) {
          engine.putParquet(
              "zones/a.parquet",
              "select '2027-01-13 00:00:00%sZ'::%s v".formatted(fraction, zoned));
          engine.putParquet("zones/b.parquet", "select '2027-01-13 09:00:00'::" + plain + " v");
          String query = "set timezone = 'Asia/Tokyo'; select hour(v::timestamptz) from '~zones/'";
          assertThatThrownBy(() -> engine.rows(query)).hasMessageContaining("have a zone");
          assertThat(engine.rows(query, "types=convert")).isEqualTo("9|9");
        }
      }
    }
  }
}
