package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The report and the files of one recording, analysed in this process.
record Result(Report report, Map<String, String> files) {
  static Result of(String csv, String... answers) {
    return of(csv.getBytes(UTF_8), answers);
  }

  /// Analyses with the standard template.
  ///
  /// @param answers each as `SETTING=VALUE`
  static Result of(byte[] content, String... answers) {
    Template template = BuiltIn.STANDARD;
    for (String answer : answers) {
      template = template.withAnswer(answer.split("=", 2)[0], answer.split("=", 2)[1]);
    }
    return of(Source.of("in.csv", content), template);
  }

  static Result of(Source file, Template template) {
    return of(file, template, _ -> {});
  }

  static Result of(Source file, Template template, Consumer<BooleanSupplier> assistance) {
    try (Output output = new Output(() -> {}, assistance)) {
      Report report = Pipeline.run(Recording.of(List.of(file)), template, output, Optional.empty());
      Map<String, String> files = new TreeMap<>();
      for (var entry : output.files().entrySet()) {
        Charset charset =
            entry.getKey().startsWith("charts/") ? StandardCharsets.ISO_8859_1 : UTF_8;
        files.put(entry.getKey(), new String(entry.getValue().read().readAllBytes(), charset));
      }
      return new Result(report, files);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A text of so many lines.
  static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
  }

  /// The lines of a file after its header.
  List<String> rows(String file) {
    return Objects.requireNonNull(files.get(file), () -> file + " is missing: " + report.failure())
        .lines()
        .skip(1)
        .toList();
  }

  Report.Channel channel(String name) {
    return Objects.requireNonNull(
        report.channels().get(name), () -> name + " is missing: " + report);
  }

  Report.Sign sign(String name) {
    return Objects.requireNonNull(report.persons().getFirst().signs().get(name));
  }

  /// Rows in, kept, duplicates and rejected.
  List<Long> counts() {
    return List.of(report.rowsIn(), report.kept(), report.duplicates(), report.rejected());
  }

  Assessment assessment() {
    return Summaries.of(report).persons().getFirst().assessment().orElseThrow();
  }

  /// The time so many seconds after 22:00.
  static String at(long seconds) {
    return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
        LocalDateTime.of(2027, 3, 15, 22, 0).plusSeconds(seconds));
  }

  List<String> doubts() {
    return report.doubts().stream().map(FormatQuestion::id).toList();
  }
}
