package dev.millrace.console.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.millrace.console.sql.LineChart.Line;
import dev.millrace.sql.Column;
import dev.millrace.sql.ResultTable;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResultDisplayTest {
  @Test
  void onlyLongFractionsOfNumbersAreRounded() {
    assertThat(
            Stream.of(
                    "71.33333333333333",
                    "4.875",
                    "0.000123456",
                    "1.23456e-20",
                    "9007199254740993",
                    "inf",
                    "")
                .map(cell -> Rounding.of(new Column("x", "DOUBLE"), cell)))
        .containsExactly(
            "71.333", "4.875", "0.0001235", "1.235E-20", "9007199254740993", "inf", "");
    assertThat(Rounding.of(new Column("x", "VARCHAR"), "1.23456")).isEqualTo("1.23456");
  }

  @Test
  void aLineFollowsTheTimesAndHasAGapAtNull() {
    var table =
        ResultTable.parse(
            """
            t,hr
            TIMESTAMP WITH TIME ZONE,DOUBLE
            2027-01-01 05:00:00+01,80
            2027-01-01 00:00:00+00,60
            2027-01-01 01:00:00+00,70
            2027-01-01 02:00:00+00,
            ,99
            """);
    assertThat(LineChart.of(table))
        .containsExactly(
            new LineChart(
                "hr by t",
                List.of(new Line("", "M0.00 100.00h0L25.00 50.00M100.00 0.00h0")),
                "60",
                "80",
                "2027-01-01 00:00:00+00",
                "2027-01-01 05:00:00+01"));
  }

  private static List<LineChart> charts(String... lines) {
    return LineChart.of(ResultTable.parse(String.join("\n", lines) + "\n"));
  }

  @Test
  void eachGroupGetsALineOnSharedAxes() {
    assertThat(
            charts(
                "ward,day,n",
                "VARCHAR,DATE,BIGINT",
                "A,2027-01-03,20",
                "A,2027-01-01,0",
                ",2027-01-03,40",
                ",2027-01-05,10"))
        .containsExactly(
            new LineChart(
                "n by day and ward",
                List.of(
                    new Line("A", "M0.00 100.00h0L50.00 50.00"),
                    new Line("(empty)", "M50.00 0.00h0L100.00 75.00")),
                "0",
                "40",
                "2027-01-01",
                "2027-01-05"));
  }

  @ParameterizedTest
  @CsvSource({
    "DATE, 2027-01-0, INTEGER",
    "VARCHAR, 2027-01-0, VARCHAR",
    "VARCHAR, 2027-0, BOOLEAN",
    "BIGINT, 1, VARCHAR",
    "BIGINT, 1, BIGINT"
  })
  void daysAndGroupsMayHaveOtherTypes(String dayType, String day, String groupType) {
    assertThat(
            charts(
                "day,cage,n",
                dayType + "," + groupType + ",BIGINT",
                day + "1,7,1",
                day + "1,8,2",
                day + "2,7,3",
                day + "2,8,3"))
        .singleElement()
        .satisfies(chart -> {
          assertThat(chart.title()).isEqualTo("n by day and cage");
          assertThat(chart.lines()).extracting(Line::label).containsExactly("7", "8");
        });
  }

  @Test
  void groupsThatWereMeasuredOnDifferentDaysAreNotJoined() {
    assertThat(charts("day,g,n", "INTEGER,VARCHAR,DOUBLE", "1,A,1", "2,B,9", "3,A,1", "4,B,9"))
        .flatExtracting(LineChart::lines)
        .extracting(Line::label)
        .containsExactly("A", "B");
  }

  @Test
  void rowsThatNothingTellsApartGetNoLines() {
    assertThat(charts("day,g,n", "INTEGER,VARCHAR,DOUBLE", "1,A,1", "1,A,2", "2,A,3")).isEmpty();
  }

  @Test
  void theTitleSaysWhenGroupsAreLeftOut() {
    var rows = IntStream.range(0, 30).mapToObj(i -> i % 2 + ",g" + i / 2 + "," + i).toList();
    assertThat(charts("day,g,n", "INTEGER,VARCHAR,DOUBLE", String.join("\n", rows)))
        .extracting(LineChart::title, chart -> chart.lines().size())
        .containsExactly(tuple("n by day and g, first 12 of 15 groups", 12));
  }
}
