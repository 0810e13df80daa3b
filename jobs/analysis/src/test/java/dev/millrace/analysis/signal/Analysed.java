package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.Source;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The result of a recording, in memory.
record Analysed(Report report, Map<String, byte[]> files) {
  static Analysed of(Source... files) throws IOException {
    return of(template(List.of(), Optional.empty()), files);
  }

  static Analysed of(Template template, Source... sources) throws IOException {
    try (Output output = new Output(() -> {}, _ -> {})) {
      Findings findings = new Findings();
      Signals.analyse(Recording.of(List.of(sources)), template, output, findings);
      Map<String, byte[]> files = new HashMap<>();
      for (var file : output.files().entrySet()) {
        files.put(file.getKey(), file.getValue().read().readAllBytes());
      }
      return new Analysed(findings.report("", "", Optional.empty(), List.of()), files);
    }
  }

  static Template template(List<Column> columns, Optional<String> lead) {
    return new Template(
        1,
        "test",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        columns,
        List.of(),
        Optional.empty(),
        Optional.of(
            new Template.Algorithm(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                lead,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// A file beside the tests. Its values are made up.
  static Source resource(String name) throws IOException {
    try (InputStream in = Analysed.class.getResourceAsStream(name)) {
      return Source.of(name, Objects.requireNonNull(in).readAllBytes());
    }
  }

  static byte[] bytes(String resource) throws IOException {
    return resource(resource).bytes(0, Integer.MAX_VALUE);
  }

  Source file(String name) {
    return Source.of(name, Objects.requireNonNull(files.get(name)));
  }

  List<String> lines(String name) {
    return new String(Objects.requireNonNull(files.get(name)), UTF_8).lines().toList();
  }

  Report.Channel channel(String name) {
    return Objects.requireNonNull(report.channels().get(name));
  }
}
