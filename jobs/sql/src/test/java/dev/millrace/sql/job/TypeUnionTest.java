package dev.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The values of a table do not depend on the formats of its files, or on how its rows are divided
/// among them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class TypeUnionTest {
  private static final List<String> FORMATS = List.of("csv", "json", "parquet");

  private PlainEngine engine;
  private int tables;

  @BeforeAll
  void open(@TempDir Path folder) throws IOException {
    engine = new PlainEngine(folder);
  }

  @AfterAll
  void close() {
    engine.close();
  }

  /// Stores one file for each value, and returns the table's name.
  private String table(List<String> formats, List<String> values) throws IOException {
    tables++;
    for (int i = 0; i < values.size(); i++) {
      engine.putRows(
          tables + "/" + i + "." + formats.get(i), "select " + i + " id, " + values.get(i) + " v");
    }
    return "'~" + tables + "/'";
  }

  private String values(String table, String... answers) throws IOException {
    return engine.rows("select v from " + table + " order by id", answers).replace("\"", "");
  }

  @Test
  void emptyColumnsChangeNoTypeAndNoValue() throws IOException {
    long seed = Seeds.seed("united types");
    var random = new Random(seed);
    List<String> empty = List.of("null", "null::text", "null::double", "null::date", "'NA'", "''");
    List<List<String>> kinds =
        List.of(
            List.of("98::bigint", "140::bigint", "9007199254740993"),
            List.of("98::bigint", "140.5::double", "1e3"),
            List.of("date '2027-01-13'", "timestamp '2027-01-13 08:00:01'"),
            List.of("timestamptz '2027-01-13 08:00:01+02'"),
            List.of("true", "false"));
    for (int round = 0; round < Seeds.rounds(30); round++) {
      List<String> kind = kinds.get(random.nextInt(kinds.size()));
      List<String> filled = random.ints(2, 0, kind.size()).mapToObj(kind::get).toList();
      List<String> all = new ArrayList<>(filled);
      random.ints(2, 0, empty.size()).mapToObj(empty::get).forEach(all::add);
      Collections.shuffle(all, random);
      List<String> formats =
          random.ints(all.size(), 0, FORMATS.size()).mapToObj(FORMATS::get).toList();
      String query = "select count(v), min(v), max(v), typeof(max(v)) from ";
      assertThat(engine.rows(query + table(formats, all)))
          .as("seed %s: %s as %s", seed, all, formats)
          .isEqualTo(engine.rows(query + "unnest(" + filled + ") t(v)"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          9007199254740993 => 1.5::double => 9007199254740992.0|1.5 => 9007199254740993|1.5
          timestamp '2027-01-13 08:00:00' => timestamptz '2027-01-13 09:00:00Z' => 2027-01-13 08:00:00+00|2027-01-13 09:00:00+00 => 2027-01-13 08:00:00|2027-01-13 09:00:00+00
          """)
  void aLossIsAQuestionInAllFormats(String one, String other, String converted, String text)
      throws IOException {
    for (String first : FORMATS) {
      for (String second : FORMATS) {
        String table = table(List.of(first, second), List.of(one, other));
        assertThatThrownBy(() -> values(table), "%s and %s", first, second)
            .hasMessageContaining("types=convert");
        assertThat(engine.rows("select sum(id) from " + table)).isEqualTo("1");
        assertThat(values(table, "types=convert")).isEqualTo(converted);
        assertThat(values(table, "types=text")).isEqualTo(text);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          16777217 => 0.5::float => 16777217.0|0.5 => false
          0.1::decimal(38, 20) => 0.5::double => 0.1|0.5 => false
          true => 2 => 1|2 => false
          '007' => 8 => 007|8 => false
          'NA' => null::int => NA| => false
          [null::text] => [140] => [NULL]|[140] => false
          null::text => {a: [1]} => |{'a': [1]} => false
          {'a, "b)': 1} => {'a, "b)': 1.5::double} => {'a, b)': 1.0}|{'a, b)': 1.5} => false
          1 => [1] => 1|[1] => false
          '98' => 140 => 98|140 => true
          1::decimal(38, 0) => 0.5 => 1.0|0.5 => true
          [{a: 9007199254740993}] => [{A: 0.5::double}] => [{'a': 9007199254740992.0}]|[{'a': 0.5}] => true
          map {1: 9007199254740993} => map {1: 0.5::double} => {1=9007199254740992.0}|{1=0.5} => true
          """)
  void declaredTypesAreUnited(String one, String other, String values, boolean asked)
      throws IOException {
    String table = table(List.of("parquet", "parquet"), List.of(one, other));
    if (asked) {
      assertThatThrownBy(() -> values(table)).hasMessageContaining("types=convert");
    }
    assertThat(asked ? values(table, "types=convert") : values(table)).isEqualTo(values);
  }

  @Test
  void oneFileLosesNoDigitsEither() throws IOException {
    engine.put(
        "huge.jsonl",
        "{\"id\":1,\"v\":[{\"n\":123456789012345678901234567}],\"w\":[0.5,1e30,123456789012345680],\"x\":null,\"y\":{}}");
    assertThatThrownBy(() -> values("'~huge.jsonl'")).hasMessageContaining("column v[].n");
    assertThat(values("'~huge.jsonl'", "types=text")).contains("123456789012345678901234567");
    assertThat(engine.rows("select list_min(w) from '~huge.jsonl'")).isEqualTo("0.5");
    engine.put("bare.json", "[0.5, 2]");
    assertThat(engine.rows("from '~bare.json'")).isEqualTo("0.5|2.0");
    engine.put("late.csv", "id,v\n" + "1,0.5\n".repeat(200_000) + "2,9007199254740993\n");
    assertThatThrownBy(() -> engine.rows("select max(v) from '~late.csv'"))
        .hasMessageContaining("types=convert");
  }
}
