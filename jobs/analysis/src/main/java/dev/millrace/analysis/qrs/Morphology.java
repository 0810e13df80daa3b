package dev.millrace.analysis.qrs;

import dev.millrace.analysis.qrs.LeadChoice.Chosen;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures how much the shape of each heartbeat in a block of ECG samples deviates from the usual
/// shape nearby. The beats are processed in groups of `GROUP_BEATS`. A group's usual shape (a
/// [BeatTemplate]) is the median of a few *model* beats, which are chosen because they arrive on
/// time. All leads (ECG channels) contribute, with less weight where they are noisy.
///
/// A normal beat is usually narrow, and follows a small *P wave* from the atria. A *ventricular*
/// beat is wide and has no P wave. During a long ventricular tachycardia (a fast run of such
/// beats), the abnormal beats become the usual shape, so they wouldn't deviate from it. They are
/// therefore compared with normal beats from elsewhere in the block or from an earlier block. If no
/// normal beats are available, the group is classified by its rate and width alone.
final class Morphology {
  /// This many successive beats are compared with the same usual shape.
  private static final int GROUP_BEATS = 32;

  /// The usual shape is the median of about this many beats, from the group and those beside it.
  private static final int MAX_MODEL_BEATS = 15;

  /// A beat can serve as a model if its interval is at least this fraction of the usual one.
  private static final double MIN_ON_TIME_RATIO = 0.97;

  /// The number of consecutive beats over which the heart rate is averaged.
  private static final int MEAN_BEATS = 6;

  /// A beat is not a model if the interval after it exceeds the one before it by this factor. Such
  /// a pause is typical after a premature beat.
  private static final double PAUSE_RATIO = 1.2;

  /// A beat has an unusual shape if its distance from the template exceeds three limits:
  /// `UNUSUAL_DISTANCE`, `TIMES_SCATTER` times the scatter, and `TIMES_NOISE` times the lead's
  /// noise. The *scatter* is the median distance of the model beats themselves from the template.
  private static final double UNUSUAL_DISTANCE = BeatTemplate.MAX_SAME_KIND_DISTANCE;

  private static final double TIMES_SCATTER = 2.5;
  private static final double TIMES_NOISE = 2.5;

  // Terms of a lead's uncertainty, which determines its weight in `compare`.
  private static final double MIN_SCATTER = 0.1;
  private static final double UNCERTAINTY_PER_ARTEFACT = 0.1;

  /// The deviation of a ventricular beat when there is no normal beat to measure it against.
  private static final double ASSUMED_DEVIATION = 2;

  /// In ventricular tachycardia, most intervals differ from the previous one by less than this
  /// share.
  private static final double MAX_STEADY_VARIATION = 0.08;

  /// A beat has several peaks, and the detector may have picked a different one than in the model
  /// beats. The beat is therefore also compared at time shifts of up to this length.
  private static final double SHIFT_SECONDS = 0.06;

  /// A beat counts as paced if at least this share of the leads shows a pacemaker's spike.
  private static final double MIN_PACED_LEAD_SHARE = 0.25;

  /// A beat is poor if its correlation with similar beats is below `MIN_SIMILARITY`, or if the
  /// noise around it exceeds `MAX_NOISE`. It is reported as noisy if most of the beats around it
  /// are poor.
  private static final double MAX_NOISE = 0.22;

  private static final double MIN_SIMILARITY = 0.85;

  /// The number of beats on each side that count as being around a beat.
  private static final int NOISE_REACH = 3;

  /// A beat with this correlation isn't poor even above `MAX_NOISE`. If beats are so alike, the
  /// apparent noise is really the heart's own tall waves before and after them (P and T waves).
  private static final double CLEAN_SIMILARITY = 0.97;

  private final List<Lead> leads;

  /// The block's beats in time order, each with the lead whose detection was chosen for it.
  private final List<Chosen> beats;

  /// For each beat, the seconds since the previous beat. NaN for the first beat.
  private final double[] intervals;

  /// For each beat, the typical interval among the beats around it.
  private final double[] usualIntervals;

  /// The weighted sum of each beat's deviations in all leads. Dividing it by the beat's entry in
  /// `weights` gives the mean.
  private final double[] deviations;

  private final double[] weights;

  /// For each beat, the best correlation in any lead between its P wave region and the template's.
  private final double[] pWaveCorrelation;

  /// The indexes of the beats in or next to a group that was judged to be fast and ventricular.
  private final BitSet inWideTachycardia = new BitSet();

  private Morphology(List<Lead> leads, List<Chosen> beats) {
    this.leads = leads;
    this.beats = beats;
    this.intervals = IntStream.range(0, beats.size()).mapToDouble(this::interval).toArray();
    this.usualIntervals = Medians.movingMedian(meanIntervals(), GROUP_BEATS);
    this.deviations = new double[beats.size()];
    this.weights = new double[beats.size()];
    this.pWaveCorrelation = new double[beats.size()];
  }

  /// Measures the beats of a block that begins at `startSeconds`.
  ///
  /// @param lastNormal the latest normal beat template for each lead index, which this call updates
  static List<Qrs> measure(
      List<Lead> leads,
      List<Chosen> beats,
      double startSeconds,
      Map<Integer, BeatTemplate> lastNormal) {
    Morphology morphology = new Morphology(leads, beats);
    for (int i = 0; i < leads.size() && !beats.isEmpty(); i++) {
      lastNormal.compute(i, (lead, known) -> morphology.compareIn(leads.get(lead), known));
    }
    return morphology.results(startSeconds);
  }

  /// Returns the seconds since the previous beat, timing both beats in the same lead if possible.
  private double interval(int index) {
    if (index == 0) {
      return Double.NaN;
    }
    Chosen beat = beats.get(index);
    return beat.seconds() - secondsIn(leads.get(beat.lead()), beats.get(index - 1));
  }

  /// Returns, for each beat, the mean of the last `MEAN_BEATS` intervals (NaN for the first beat).
  /// An early beat and the pause after it cancel out in the mean, even if two or three early beats
  /// come in a row.
  private double[] meanIntervals() {
    double[] means = new double[beats.size()];
    for (int i = 0; i < means.length; i++) {
      int from = Math.max(0, i - MEAN_BEATS);
      means[i] = (beats.get(i).seconds() - beats.get(from).seconds()) / (i - from);
    }
    return means;
  }

  /// Returns the time of a beat as `lead` detected it, because each lead peaks at a slightly
  /// different time. If `lead` missed the beat, returns its time in the lead that it came from.
  private static double secondsIn(Lead lead, Chosen beat) {
    int matchingBeat = lead.matchingBeat(beat.seconds());
    return matchingBeat < 0 ? beat.seconds() : lead.seconds(matchingBeat);
  }

  /// Compares all beats with their templates in one lead, and returns the lead's latest template of
  /// a normal beat.
  ///
  /// Each group of beats is normally compared with its own template. There are two exceptions:
  ///
  /// - If the group is faster and wider than a normal template and has a different shape, it is
  ///   compared with that normal template instead. The whole block's template is tried first. If
  ///   the group may be a *wide tachycardia* (its beats are fast and not narrow), the latest normal
  ///   template and the block's slowest beats are tried next.
  /// - If no such template is found, the group may still be judged ventricular by its rate and
  ///   width (`byWidth`). It must then be regular, must not resemble the normal beats, and must not
  ///   follow P waves.
  ///
  /// @param earlier the lead's normal template from an earlier block, if any
  private @Nullable BeatTemplate compareIn(Lead lead, @Nullable BeatTemplate earlier) {
    double[] times = beats.stream().mapToDouble(beat -> secondsIn(lead, beat)).toArray();
    BeatTemplate blockTemplate = template(lead, times, models(0, times.length, 0));
    // Each group's template takes its model beats from that group and its two neighbours.
    List<BeatTemplate> groups =
        IntStream.iterate(0, start -> start < times.length, start -> start + GROUP_BEATS)
            .mapToObj(start ->
                template(lead, times, models(start - GROUP_BEATS, start + 2 * GROUP_BEATS, start)))
            .toList();
    BeatTemplate latest = earlier;
    Optional<BeatTemplate> slowest =
        groups.stream().anyMatch(BeatTemplate::mayBeWideTachycardia)
            ? slowest(lead, times)
            : Optional.empty();
    for (int start = 0; start < times.length; start += GROUP_BEATS) {
      BeatTemplate groupTemplate = groups.get(start / GROUP_BEATS);
      List<BeatTemplate> normalTemplates =
          groupTemplate.mayBeWideTachycardia()
              ? Stream.concat(Stream.ofNullable(latest), slowest.stream()).toList()
              : List.of();
      // If the same shape also occurs at a normal rate, its width indicates a bundle branch block
      // (a conduction delay) instead of a ventricular rhythm.
      boolean matchesNormalShape = normalTemplates.stream().anyMatch(groupTemplate::resembles);
      Optional<BeatTemplate> normal =
          Stream.concat(Stream.of(blockTemplate), normalTemplates.stream())
              .filter(groupTemplate::isVentricularComparedTo)
              .findFirst();
      int end = Math.min(start + GROUP_BEATS, times.length);
      // `isConducted` means that beats of this shape follow P waves, and so aren't ventricular.
      boolean byWidth =
          normal.isEmpty()
              && !matchesNormalShape
              && groupTemplate.isWideTachycardia()
              && isSteady(end)
              && !groupTemplate.isConducted(groups);
      for (int i = start; i < end; i++) {
        compare(lead, i, times[i], normal.orElse(groupTemplate), byWidth);
      }
      if (byWidth || (normal.isPresent() && groupTemplate.mayBeWideTachycardia())) {
        // Mark the adjacent groups too. They may contain the first or last beats of the
        // tachycardia, but too few of them to affect their templates.
        inWideTachycardia.set(Math.max(0, start - GROUP_BEATS), end + GROUP_BEATS);
        latest = normal.orElse(latest);
      } else if (normal.isEmpty()
          && groupTemplate.isUniform()
          && (matchesNormalShape || !groupTemplate.isWideTachycardia())) {
        // The group looks normal, so later groups can be compared with it.
        latest = groupTemplate;
      }
    }
    return latest;
  }

  /// Compares one beat in one lead with a template, and adds the weighted result to the beat's
  /// deviation.
  ///
  /// @param byWidth whether the template itself was judged to be ventricular from its rate and
  ///   width. In that case, the beats that match it count as deviating
  private void compare(
      Lead lead, int beat, double seconds, BeatTemplate template, boolean byWidth) {
    // A beat at the distance `limit` from the template has the deviation 1, above which its shape
    // counts as unusual.
    double limit =
        Math.max(
            Math.max(UNUSUAL_DISTANCE, TIMES_SCATTER * template.scatter()),
            TIMES_NOISE * lead.noise(seconds));
    // The lead's weight falls with the cube of its uncertainty, so a clean lead dominates a noisy
    // one. The uncertainty grows with the model beats' scatter, the noise, and nearby artefacts.
    double uncertainty =
        Math.max(MIN_SCATTER, template.scatter())
            + lead.noise(seconds)
            + UNCERTAINTY_PER_ARTEFACT * lead.spikesNear(seconds);
    double weight = 1 / (uncertainty * uncertainty * uncertainty);
    double distance = distance(lead.samples, seconds, template.shape());
    weights[beat] += weight;
    if (byWidth) {
      // The template is the abnormal shape. A beat that matches it is abnormal too, unless some
      // lead shows it as narrow.
      deviations[beat] +=
          distance < limit && !isNarrowInAnyLead(beats.get(beat)) ? weight * ASSUMED_DEVIATION : 0;
    } else {
      deviations[beat] += weight * distance / limit;
      pWaveCorrelation[beat] =
          Math.max(
              pWaveCorrelation[beat],
              template.before().correlation(Shape.ofPWaveRegion(lead.samples, seconds)));
    }
  }

  /// Whether some lead shows the beat clearly and as narrow. Width is measured as a frequency
  /// (`equivalentHertz`): the higher the frequency, the narrower the beat.
  private boolean isNarrowInAnyLead(Chosen beat) {
    return leads.stream()
        .anyMatch(lead -> {
          int matchingBeat = lead.matchingBeat(beat.seconds());
          return matchingBeat >= 0
              && lead.isClear(matchingBeat)
              && Shape.at(lead.samples, lead.seconds(matchingBeat)).equivalentHertz()
                  > BeatTemplate.NARROW_HERTZ;
        });
  }

  private BeatTemplate template(Lead lead, double[] times, int[] models) {
    return BeatTemplate.of(
        lead.samples,
        IntStream.of(models).mapToDouble(beat -> times[beat]).toArray(),
        medianInterval(models));
  }

  /// Splits the block into runs of `MEAN_BEATS` consecutive beats, and returns a template of the
  /// slowest run that has no poor beat. Returns empty if there is no such run, or if its beats
  /// don't look normal.
  private Optional<BeatTemplate> slowest(Lead lead, double[] times) {
    return IntStream.range(0, times.length / MEAN_BEATS)
        .mapToObj(part -> IntStream.range(part * MEAN_BEATS, (part + 1) * MEAN_BEATS).toArray())
        .filter(beatIndexes -> IntStream.of(beatIndexes).noneMatch(beat -> isPoor(beats.get(beat))))
        .max(Comparator.comparingDouble(this::medianInterval))
        .map(beatIndexes -> template(lead, times, beatIndexes))
        .filter(slow -> slow.isUniform() && !slow.mayBeWideTachycardia());
  }

  /// Whether the group of beats that ends at index `end` has a regular rhythm, unlike atrial
  /// fibrillation.
  private boolean isSteady(int end) {
    return Medians.of(
            IntStream.range(Math.max(1, end - GROUP_BEATS), end)
                .mapToDouble(i -> Math.abs(1 - intervals[i - 1] / intervals[i]))
                .toArray())
        < MAX_STEADY_VARIATION;
  }

  private double medianInterval(int[] beatIndexes) {
    return Medians.of(IntStream.of(beatIndexes).mapToDouble(beat -> intervals[beat]).toArray());
  }

  /// Returns the indexes of up to `MAX_MODEL_BEATS` model beats, spread evenly over the on-time
  /// beats from index `from` up to `to`. The range may extend beyond the block. If no beat in it is
  /// on time, the beat at `start` is the only model.
  private int[] models(int from, int to, int start) {
    int[] onTime = new int[to - from];
    int count = 0;
    for (int i = Math.max(1, from); i < Math.min(to, beats.size()); i++) {
      boolean beforePause = i + 1 < beats.size() && intervals[i + 1] > PAUSE_RATIO * intervals[i];
      if (intervals[i] >= MIN_ON_TIME_RATIO * usualIntervals[i] && !beforePause) {
        onTime[count++] = i;
      }
    }
    int[] models = new int[Math.min(count, MAX_MODEL_BEATS)];
    for (int i = 0; i < models.length; i++) {
      models[i] = onTime[i * count / models.length];
    }
    return count == 0 ? new int[] {start} : models;
  }

  /// Returns how much the beat at `seconds` differs from `shape`. Unless it already matches well,
  /// the best match at slightly shifted times is used.
  private static double distance(LeadSamples samples, double seconds, Shape shape) {
    double distance = shape.distance(Shape.at(samples, seconds));
    return distance < UNUSUAL_DISTANCE / 2
        ? distance
        : shape.distanceNear(samples, seconds, SHIFT_SECONDS);
  }

  /// Builds the result for each beat. A beat in a group marked `inWideTachycardia` keeps that mark
  /// unless its own interval is too long for a tachycardia, or a pacemaker spike precedes it.
  private List<Qrs> results(double startSeconds) {
    double[] poor = new double[beats.size()];
    Arrays.setAll(poor, i -> isPoor(beats.get(i)) ? 1 : 0);
    // The median of these zeros and ones is a majority vote among the neighbouring beats.
    double[] noisy = Medians.movingMedian(poor, NOISE_REACH);
    List<Qrs> results = new ArrayList<>();
    for (int i = 0; i < beats.size(); i++) {
      Chosen beat = beats.get(i);
      Qrs.Pacing pacing = pacing(beat);
      // The interval test is written as `!(a > b)` so that the first beat's NaN passes it.
      results.add(
          new Qrs(
              startSeconds + beat.seconds(),
              beat.lead(),
              intervals[i],
              deviations[i] / weights[i],
              pWaveCorrelation[i],
              noisy[i] > 0,
              pacing,
              inWideTachycardia.get(i)
                  && !(intervals[i] > (1 + MAX_STEADY_VARIATION) * BeatTemplate.FAST_SECONDS)
                  && pacing != Qrs.Pacing.SPIKE));
    }
    return results;
  }

  private boolean isPoor(Chosen beat) {
    Lead lead = leads.get(beat.lead());
    return lead.similarity(beat.beat()) < MIN_SIMILARITY
        || (lead.noise(beat.seconds()) > MAX_NOISE
            && lead.similarity(beat.beat()) < CLEAN_SIMILARITY);
  }

  /// Returns the evidence that a pacemaker triggered the beat: `SPIKE` if enough leads show its
  /// spike, or else `WIDE` if the beat is merely as wide as a paced one.
  private Qrs.Pacing pacing(Chosen beat) {
    int spikes = 0;
    for (Lead lead : leads) {
      spikes += PacingSpikes.precedesBeat(lead.samples, secondsIn(lead, beat)) ? 1 : 0;
    }
    if (spikes >= MIN_PACED_LEAD_SHARE * leads.size()) {
      return Qrs.Pacing.SPIKE;
    }
    Shape shape = Shape.at(leads.get(beat.lead()).samples, beat.seconds());
    return shape.equivalentHertz() < BeatTemplate.WIDE_HERTZ ? Qrs.Pacing.WIDE : Qrs.Pacing.NONE;
  }
}
