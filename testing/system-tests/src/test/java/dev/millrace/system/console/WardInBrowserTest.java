package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeWebhook;
import java.io.IOException;
import java.nio.file.Files;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A nurse learns from the first page who needs a look, reads the reports, and prints them.
@Tag("full")
final class WardInBrowserTest extends AbstractConsoleTest {
  @Test
  void theFirstPageLeadsToTheFinding() throws Exception {
    writeNight("bed2", 0);
    writeNight("bed10", 30);
    Files.writeString(
        folder.resolve("in/bed2/round.csv"), "Time,HR\n03/04/2026 08:00,70\n03/04/2026 08:01,71\n");
    Files.writeString(folder.resolve("in/bed10/spot.csv"), "Time [s],HR\n0,70\n1,71\n");
    try (var chat = new FakeWebhook();
        Window administrator = firstRun();
        Window nurse = stranger()) {
      Files.writeString(
          cli.home().resolve("millrace.toml"), "[alerts]\nwebhook = \"" + chat.url() + "\"\n");
      restartNode();
      addRule();
      nurse.signIn("nurse", PASSWORD);
      nurse.see("3 recordings need attention");
      nurse.checkBothWidths("first-page");
      nurse.open(linkOfTheMessage(chat));
      nurse.seePage("night.csv");
      nurse.follow("Overview");
      readTheNight(nurse);
      useTheMenuOfARow(nurse);
      readAnEcg(nurse);
      administrator.open("/audit?user=nurse");
      administrator.see("mark seen");
      assertThat(administrator.page().innerText("table")).doesNotContainPattern("[0-9a-f]{32}");
      administrator.checkBothWidths("audit-of-nurse");
    }
  }

  private void addRule() throws Exception {
    Cli.Result made =
        cli.shell(
            """
            set -e
            echo '%s' | $MILLRACE users add nurse --password-stdin
            $MILLRACE put in/ mr://nurse/ward/
            $MILLRACE rules add ward mr://nurse/ward/ -o mr://nurse/results/ --findings link analyse
            $MILLRACE rules wait
            """
                .formatted(PASSWORD));
    // One file has an open question.
    assertThat(made.err()).contains("some files have not been processed");
  }

  private static String linkOfTheMessage(FakeWebhook chat) throws Exception {
    String text =
        Await.until(
            "the message",
            () ->
                chat.values("text").stream()
                    .filter(it -> it.contains("needs review"))
                    .findAny()
                    .orElse(""),
            it -> !it.isEmpty());
    assertThat(text).contains("not an alarm system").doesNotContain("bed10", "SpO2");
    return text.substring(text.indexOf("http"));
  }

  private static void readTheNight(Window nurse) {
    nurse.follow("nurse/ward/bed10/night.csv");
    nurse.see("SpO2 under 90 for");
    nurse.see("ODI 4 %");
    nurse.see("14 Mar 22:00 to 15 Mar");
    nurse.checkBothWidths("oximetry");
    assertThat(nurse.print("oximetry")).contains("nurse/ward/bed10/night.csv", "14 Mar 2026");
    nurse.page().locator(".events button").first().click();
    nurse.page().getByText("14 Mar 22:00 to").waitFor(Window.gone());
    nurse.press("Mark as seen");
    nurse.see("Seen by nurse");
    nurse.press("Undo");
    nurse.page().getByText("Seen by nurse").waitFor(Window.gone());
    nurse.follow("Overview");
    nurse.press("Mark as seen: spot.csv");
    nurse.see("2 recordings need attention");
    nurse.open("/analyses");
    nurse.see("Nothing stands out");
    nurse.checkBothWidths("ward");
    assertThat(nurse.print("ward")).contains("Analyses in nurse/");
  }

  private static void useTheMenuOfARow(Window nurse) {
    nurse.open("/files/nurse?folder=ward/bed10/&file=ward/bed10/night.csv");
    nurse.see("Open report");
    nurse.select("night.csv");
    nurse.press("Actions for spot.csv");
    nurse.check("row-menu");
    nurse.page().locator(".menu:popover-open").getByText("Share").click();
    nurse.see("Share spot.csv");
    nurse.press("Colleague");
    nurse.see("Choose from the list");
    nurse.press("Cancel");
    nurse.press("Clear selection");
    nurse.checkBothWidths("file-with-analysis");
  }

  private static void readAnEcg(Window nurse) {
    nurse.open("/analyses/nurse?folder=samples/");
    nurse.press("Analyse synthetic samples");
    nurse.see("2 of 2 recordings analysed");
    nurse.follow("synthetic-ecg.edf");
    nurse.see("First V beat");
    nurse.see("08:00:00 to 1 Jan 08:00:10");
    nurse.page().locator(".toast").waitFor(Window.gone());
    nurse.checkBothWidths("holter");
    assertThat(nurse.print("holter")).contains("synthetic-ecg.edf", "1 Jan 2025");
  }

  /// Eight hours of oximetry. In their middle the saturation falls by up to `depth` every two
  /// minutes.
  private void writeNight(String bed, int depth) throws IOException {
    StringBuilder table = new StringBuilder("Time,SpO2,Pulse\n");
    for (int second = 0; second < 8 * 3600; second += 4) {
      double fall =
          depth
              * Math.exp(-Math.pow((second - 18_000) / 5000.0, 2))
              * (0.7 + 0.3 * Math.sin(second / 19.0));
      table.append(
          String.format(
              Locale.ROOT,
              "%s,%.0f,%.0f\n",
              DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                  LocalDateTime.of(2026, 3, 14, 22, 0).plusSeconds(second)),
              96 + Math.sin(second / 700.0) - fall,
              66 + 4 * Math.sin(second / 900.0) + fall));
    }
    Files.writeString(
        Files.createDirectories(folder.resolve("in/" + bed)).resolve("night.csv"), table);
  }
}
