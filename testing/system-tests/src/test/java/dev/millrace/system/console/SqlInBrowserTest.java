package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A query, from the page of its file to a saved result.
@Tag("full")
@Tag("needs:sandbox")
final class SqlInBrowserTest extends AbstractConsoleTest {
  @Test
  void aQuestionGivesATableAChartAndAFile() throws Exception {
    Cli.Result stored =
        cli.shell(
            """
            printf '%s\\n' 'ward;hr;day' 'North;71,5;01.02.2027' 'South;88;02.02.2027' '=<b>East;64;03.02.2027' > a.csv
            $MILLRACE mb ward && $MILLRACE put a.csv mr://ward/in/a.csv
            """);
    assertThat(stored.status()).as(stored.err()).isZero();
    try (Window window = firstRun()) {
      window.open("/files/ward?folder=in/");
      window.follow("a.csv");
      window.follow("Query");
      window.see("DOUBLE");
      window.press("Run");
      window.see("all dates fit both orders");
      window.checkBothWidths("sql-doubt");
      window.press("dates=day-first");
      window.see("hr by day");
      window.see("2027-02-03");
      window.page().locator(".series").scrollIntoViewIfNeeded();
      window.checkBothWidths("sql");

      window.press("CSV");
      var download =
          window.page().waitForDownload(() -> window.find(AriaRole.LINK, "Download CSV").click());
      assertThat(download.suggestedFilename()).isEqualTo("query.csv");
      assertThat(download.path()).content().contains("North,71.5,2027-02-01", "'=<b>East");

      window.press("Parquet");
      window.see("Download Parquet");
      window.press("Save to Files");
      window.press("Save");
      window.see("Parquet table");
      window.see("=<b>East");
      window.checkBothWidths("parquet");

      window.follow("SQL");
      window.page().getByText("Browse files and columns").click();
      window.press("ward");
      window.press("in");
      window.select("a.csv");
      window.press("Show columns");
      window.press("mr://ward/in/a.csv");
      assertThat(window.page().inputValue("#query")).contains("from 'mr://ward/in/a.csv'");
      window
          .page()
          .fill("#query", "select ward,\n  avg(pulse) from 'mr://ward/in/a.csv' group by ward");
      window.press("Run");
      window.see("there is no column");
      assertThat(window.page().locator(".problem mark").textContent()).isEqualTo("pulse");
      window.checkBothWidths("sql-mistake");

      window.page().fill("#query", "select ward, hr / 7 as rate from 'mr://ward/in/a.csv'");
      window.press("Run");
      window.see("rate by ward");
      assertThat(window.page().getByTitle("10.214285714285714").textContent()).isEqualTo("10.214");

      window.fill(
          "Query",
          "select d as day, ward, avg(hr) + sin(d + avg(hr)) * 9 as hr"
              + " from 'mr://ward/in/a.csv', range(5) t(d) group by d, ward order by all");
      window.page().press("#query", "Control+Enter");
      window.see("hr by day and ward");
      assertThat(window.page().locator(".series__legend li").allTextContents())
          .contains("North", "=<b>East")
          .hasSize(window.page().locator(".series path").count());
      window.checkBothWidths("sql-groups");
    }
  }
}
