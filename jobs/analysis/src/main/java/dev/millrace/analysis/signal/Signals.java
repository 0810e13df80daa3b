package dev.millrace.analysis.signal;

import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.table.TableAnalysis;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Analyses WFDB records and EDF files.
public final class Signals {
  /// Up to this rate a channel has measurements, such as a heart rate. Above it, it is a waveform.
  static final double FASTEST_TREND_HERTZ = 10;

  private Signals() {}

  /// Whether a file is the main one of a recording, by its name.
  public static boolean isMain(String fileName) {
    return isWfdb(fileName) || fileName.toLowerCase(Locale.ROOT).endsWith(".edf");
  }

  /// The names of the other files that a recording needs, whether they exist or not. A wrong header
  /// names none here; [#analyse] reports it.
  public static List<String> parts(Recording recording) {
    Set<String> names = new LinkedHashSet<>();
    if (isWfdb(recording.main().name())) {
      addParts(recording, recording.main(), names);
    }
    names.removeAll(List.of(WfdbHeader.NOTHING, WfdbHeader.NOTHING + ".hea"));
    return List.copyOf(names);
  }

  /// Writes the results of a recording, all but its report.
  ///
  /// @throws BadRecording if it can't be analysed
  public static void analyse(
      Recording recording, Template template, Output output, Findings findings) throws IOException {
    String file = recording.main().name();
    SignalReader reader =
        isWfdb(file)
            ? new WfdbReader(recording, findings::warn)
            : new EdfReader(recording.main(), findings::warn);
    List<String> names = names(reader.channels());
    Optional<Integer> lead = Leads.choose(file, reader, names, template);
    int most = reader.channels().stream().mapToInt(Channel::samplesPerFrame).max().orElseThrow();
    if (lead.isEmpty() && most * reader.framesPerSecond() <= FASTEST_TREND_HERTZ) {
      TableAnalysis.run(
          file, new Trends(reader, names, output, findings), template, output, findings);
    } else {
      if (lead.isEmpty()
          && template.method().isEmpty()
          && reader.channels().stream()
              .anyMatch(channel -> channel.unit().equalsIgnoreCase("mV"))) {
        findings.warn(
            "no channel is an ECG by its name and rate: to find beats, name the lead in the template");
      }
      Waveforms waveforms = new Waveforms(reader, names, lead, template, output, findings);
      reader.read(waveforms);
      waveforms.finish();
      checkDamage(file, template, findings);
    }
    reader.start().map(DateTimeFormatter.ISO_LOCAL_DATE_TIME::format).ifPresent(findings::start);
  }

  /// The heading of a channel's column.
  static String heading(String name, String unit) {
    return unit.isEmpty() ? name : name + " [" + unit + "]";
  }

  private static void checkDamage(String file, Template template, Findings findings) {
    if (findings.rowsIn() == findings.rejectedRows()) {
      throw new BadRecording(
          file, "it has no samples that can be used", "copy the recording again");
    }
    if (findings.rejectedRows() > template.damageThreshold() * findings.rowsIn()) {
      throw new BadRecording(
          file,
          "%s of %s rows are damaged, and the template allows a share of %s"
              .formatted(findings.rejectedRows(), findings.rowsIn(), template.damageThreshold()),
          "see rejects.csv, or raise maxDamaged");
    }
  }

  private static void addParts(Recording recording, Source file, Set<String> names) {
    WfdbHeader header;
    try {
      header = WfdbHeader.read(file);
    } catch (BadRecording e) {
      return;
    }
    header.signals().forEach(signal -> names.add(signal.file()));
    if (file.name().equals(recording.main().name())) {
      for (WfdbHeader.Segment segment : header.segments()) {
        String name = segment.name() + ".hea";
        if (!name.equals(file.name()) && names.add(name)) {
          recording.sibling(name).ifPresent(part -> addParts(recording, part, names));
        }
      }
    }
  }

  /// The second channel of a name gets the ending ` (2)`.
  private static List<String> names(List<Channel> channels) {
    Set<String> taken = new HashSet<>(List.of(EcgAnalysis.BEATS, EcgAnalysis.RATE));
    List<String> names = new ArrayList<>();
    for (Channel channel : channels) {
      String name = channel.name();
      for (int number = 2; !taken.add(name); number++) {
        name = channel.name() + " (" + number + ")";
      }
      names.add(name);
    }
    return names;
  }

  static boolean isWfdb(String fileName) {
    return fileName.toLowerCase(Locale.ROOT).endsWith(".hea");
  }
}
