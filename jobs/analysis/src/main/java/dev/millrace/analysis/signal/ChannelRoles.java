package dev.millrace.analysis.signal;

import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.ecg.EcgProbe;
import dev.millrace.analysis.ecg.LeadNames;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Classifies each channel of a WFDB or EDF recording as an ECG lead, a vital sign or another
/// waveform, based on its name, unit, sampling rate and values. A *lead* is a channel in which
/// heartbeats are detected. A *vital sign*, such as the heart rate, changes slowly. The *template*
/// holds the user's analysis settings, which can name a lead and list the vital signs.
final class ChannelRoles {
  /// The highest sampling rate of a *slow* channel, also called a trend. If all channels of a
  /// recording are slow, even those that the template doesn't list are treated as vital signs
  /// rather than waveforms.
  static final double FASTEST_TREND_HERTZ = 10;

  /// Matches generic names that say nothing about the signal, such as `ch1` or `signal2`.
  private static final Pattern UNNAMED = Pattern.compile("(?:.*signal|sig|channel|ch|col)?\\d*");

  /// Matches channels that record the brain, muscles, eyes (EEG, EMG, EOG) or the optical pulse.
  /// They often pick up the heart, but are not an ECG.
  private static final Pattern OTHER_ORGAN = Pattern.compile(".*(?:e[emo]g|chin|leg|pleth|ppg).*");

  /// A vital sign varies by less than this fraction of its value within `BREATH_SECONDS`. A
  /// waveform varies more.
  private static final double STEADY_SHARE = 0.15;

  /// About the length of a breath, so that even a breathing waveform varies within this time.
  private static final double BREATH_SECONDS = 3;

  private final SignalReader reader;
  private final List<Channel> channels;
  private final Template template;
  private final List<Integer> leads;
  private final List<Integer> signs;

  /// @param channels the reader's channels, renamed so that their names are unique
  /// @throws UnreadableTableException if the template asks for a lead that the recording does not
  ///   have
  ChannelRoles(
      String file,
      SignalReader reader,
      List<Channel> channels,
      Template template,
      Consumer<String> warnings)
      throws IOException {
    this.reader = reader;
    this.channels = channels;
    this.template = template;
    // Look for leads unless the template asks for vital signs only.
    boolean detectsBeats = template.method().filter(Template.Method.VITALS::equals).isEmpty();
    List<Integer> found = detectsBeats ? findLeads(warnings) : List.of();
    if (detectsBeats && found.isEmpty()) {
      reportNoLead(file, warnings);
    }
    // Use only the leads that have the same sampling rate as the first.
    this.leads = found.stream().filter(i -> hertz(i) == hertz(found.getFirst())).toList();
    this.signs = findVitalSigns(found);
  }

  List<Channel> channels() {
    return channels;
  }

  /// Returns the indexes of the channels in which to detect heartbeats. They all have the same
  /// sampling rate.
  List<Integer> leads() {
    return leads;
  }

  List<Integer> vitalSignChannels() {
    return signs;
  }

  /// Whether the whole recording is a table of vital signs.
  boolean isVitalSignTable() {
    return signs.size() == channels.size() && allChannelsAreSlow();
  }

  double hertz(int channel) {
    return channels.get(channel).samplesPerFrame() * reader.framesPerSecond();
  }

  private boolean allChannelsAreSlow() {
    return where(i -> hertz(i) > FASTEST_TREND_HERTZ).isEmpty();
  }

  /// Returns the indexes of the ECG leads. If the template names a lead, only that name is looked
  /// for. Otherwise, the first of these rules that finds a channel applies:
  ///
  /// 1. The channels that are named like ECG leads.
  /// 2. The channels whose samples look like an ECG.
  /// 3. The first channel in millivolts that has a generic name such as `ch1`.
  ///
  /// These three rules consider only channels that are sampled fast enough for beat detection.
  private List<Integer> findLeads(Consumer<String> warnings) throws IOException {
    if (template.lead().isPresent()) {
      return where(i -> normalizedName(i).equals(Column.normalizeName(template.lead().get())));
    }
    IntPredicate fast = i -> hertz(i) >= EcgAnalysis.MIN_HERTZ;
    List<Integer> leadsByName = where(fast.and(i -> LeadNames.isLead(channels.get(i).name())));
    if (!leadsByName.isEmpty()) {
      return leadsByName;
    }
    IntPredicate possible =
        fast.and(i ->
            channels.get(i).mayBeVoltage() && !OTHER_ORGAN.matcher(normalizedName(i)).matches());
    // For rule 2, read 30 seconds of each channel that could be an ECG.
    Preview preview = new Preview(reader, where(possible));
    List<Integer> ecgShapedChannels =
        where(possible.and(i -> EcgProbe.looksLikeEcg(preview.samples(i), hertz(i))));
    List<Integer> numbered =
        where(fast.and(this::isMillivolts).and(i -> UNNAMED.matcher(normalizedName(i)).matches()));
    // `numbered` holds the candidates for rule 3. Warn if rule 2 has chosen any other channel,
    // because then only its shape suggests that it is an ECG.
    if (!numbered.containsAll(ecgShapedChannels)) {
      warnings.accept(
          "beats were searched in %s, whose waves look like an ECG: the template can name another lead"
              .formatted(names(ecgShapedChannels)));
    }
    return ecgShapedChannels.isEmpty() ? numbered.stream().limit(1).toList() : ecgShapedChannels;
  }

  /// Handles a recording in which no lead was found. That is an error if the template explicitly
  /// asks for a lead or for ECG analysis. Otherwise, it warns if the recording might still have an
  /// ECG: some channel isn't slow, and some channel has a unit or name that would suit one.
  private void reportNoLead(String file, Consumer<String> warnings) {
    if (template.lead().isPresent() || template.method().isPresent()) {
      throw new UnreadableTableException(
          file,
          template
              .lead()
              .map(lead -> "it has no channel " + lead)
              .orElse("no channel is an ECG by its name or its waves"),
          "name one of these as the template's lead: " + names(where(_ -> true)));
    }
    if (!allChannelsAreSlow()
        && !where(i -> isMillivolts(i) || LeadNames.isLead(channels.get(i).name())).isEmpty()) {
      warnings.accept(
          "no channel is an ECG by its name, rate and waves: to find beats, name the lead with --answer algorithm.lead=NAME");
    }
  }

  /// Returns the indexes of the channels that are vital signs. A lead never is one.
  ///
  /// - A channel that the template lists must also have steady values, and no raw sensor unit such
  ///   as volts. The name isn't enough, because a waveform often has the same name as the vital
  ///   sign that is derived from it, such as RESP.
  /// - Any other channel is a vital sign only if all channels are slow.
  private List<Integer> findVitalSigns(List<Integer> allLeads) throws IOException {
    IntPredicate inTemplate = i -> template.column(channels.get(i).name()).isPresent();
    // Channels of 1 Hz or less aren't read. Their empty previews count as steady.
    Preview preview = new Preview(reader, where(inTemplate.and(i -> hertz(i) > 1)));
    boolean slow = allChannelsAreSlow();
    IntPredicate steady =
        i -> !channels.get(i).hasRawSensorUnit() && isSteady(preview.samples(i), hertz(i));
    return where(i -> !allLeads.contains(i) && (inTemplate.test(i) ? steady.test(i) : slow));
  }

  /// Whether the samples look like a vital sign instead of a waveform: in at least half of the
  /// three-second windows, they either take only a few distinct values or vary little.
  private static boolean isSteady(double[] samples, double hertz) {
    int length = (int) Math.ceil(BREATH_SECONDS * hertz);
    int votes = 0;
    for (int from = 0; from + length <= samples.length; from += length) {
      DoubleSummaryStatistics values =
          Arrays.stream(samples, from, from + length).summaryStatistics();
      // A value that is updated once a second takes at most four values in three seconds.
      boolean hasFewDistinctValues =
          Arrays.stream(samples, from, from + length).distinct().count() <= BREATH_SECONDS + 1;
      votes +=
          hasFewDistinctValues || values.getMax() - values.getMin() < STEADY_SHARE * values.getMax()
              ? 1
              : -1;
    }
    return votes >= 0;
  }

  /// Whether a channel is in millivolts, or is uncalibrated (`ADC_UNIT`) and so might be.
  private boolean isMillivolts(int channel) {
    String unit = channels.get(channel).unit();
    return unit.equalsIgnoreCase("mV") || unit.equals(Channel.ADC_UNIT);
  }

  private String normalizedName(int channel) {
    return Column.normalizeName(channels.get(channel).name());
  }

  private String names(List<Integer> indexes) {
    return indexes.stream().map(i -> channels.get(i).name()).collect(Collectors.joining(", "));
  }

  /// Returns the indexes of the channels that pass a test.
  private List<Integer> where(IntPredicate test) {
    return IntStream.range(0, channels.size()).filter(test).boxed().toList();
  }
}
