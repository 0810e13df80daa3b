package dev.millrace.analysis.qrs;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Removes false beats from a ventricular standstill (asystole). With no real beat nearby, the
/// detector mistakes P waves and noise for beats. An instance processes the successive blocks of
/// samples of one ECG lead. Not thread-safe.
///
/// These mistakes happen because the detector adapts to the largest nearby waves, so that it can
/// follow a lead whose amplitude drops. This filter therefore compares each run of weak waves with
/// a `BeatModel` (a typical beat shape) built from the beats on either side of the run. See
/// `docs/design/analysis.md`.
final class AsystoleFilter {
  /// A wave is weak if its strength is below this fraction of that of the neighbouring beats.
  private static final double WEAK_STRENGTH_RATIO = 0.5;

  /// A run of weak waves is kept if the beats around it are less than this far apart, because
  /// removing the run would not create a pause.
  private static final double MIN_SECONDS = 3;

  private static final int MODEL_BEATS = 15;
  private static final int MIN_MODEL_BEATS = 3;

  /// If the previous block ended during a standstill, a model of the last beats before that
  /// standstill. Otherwise null.
  private @Nullable BeatModel previousBlockModel;

  /// Filters the waves of the next block, returning those that are beats.
  List<Candidate> keepBeats(List<Candidate> waves, LeadSamples samples) {
    // There are three passes, from the innermost call outward. The first handles a standstill that
    // began in the previous block. The second judges weak waves against the beats before them, and
    // the third, on the reversed list, against the beats after them.
    List<Candidate> beats =
        new ArrayList<>(
            filterWeakRuns(
                    filterWeakRuns(filterContinuedAsystole(waves, samples), samples).reversed(),
                    samples)
                .reversed());
    if (beats.size() >= MIN_MODEL_BEATS) {
      previousBlockModel =
          samples.seconds() - beats.getLast().seconds() < MIN_SECONDS
              ? null
              : new BeatModel(lastModelBeats(beats), samples);
    }
    return beats;
  }

  private List<Candidate> filterContinuedAsystole(List<Candidate> waves, LeadSamples samples) {
    BeatModel model = previousBlockModel;
    if (model == null) {
      return waves;
    }
    List<Candidate> weak =
        waves.stream()
            .takeWhile(wave -> wave.strength() < WEAK_STRENGTH_RATIO * model.strength)
            .toList();
    return Stream.concat(model.beatsAmong(weak, samples).stream(), waves.stream().skip(weak.size()))
        .toList();
  }

  private static List<Candidate> lastModelBeats(List<Candidate> beats) {
    return beats.subList(Math.max(0, beats.size() - MODEL_BEATS), beats.size());
  }

  /// Returns the waves that are beats, judging each run of weak waves against the beats that
  /// precede it in the list. The caller also passes the list in reverse, to judge each run against
  /// the beats that follow it.
  private static List<Candidate> filterWeakRuns(List<Candidate> waves, LeadSamples samples) {
    List<Candidate> kept = new ArrayList<>();
    for (int from = 0, to; from < waves.size(); from = to) {
      List<Candidate> modelBeats = lastModelBeats(kept);
      to = from;
      while (to < waves.size() && isWeak(waves.get(to), modelBeats)) {
        to++;
      }
      // The waves from `from` up to `to` are weak. Test them only if removing them would leave a
      // pause. Otherwise keep them or, if there are none, keep the one strong wave at `from`.
      if (to > from
          && Math.abs(
                  waves.get(Math.min(to, waves.size() - 1)).seconds()
                      - modelBeats.getLast().seconds())
              >= MIN_SECONDS) {
        kept.addAll(
            new BeatModel(modelBeats, samples).beatsAmong(waves.subList(from, to), samples));
      } else {
        to = Math.max(to, from + 1);
        kept.addAll(waves.subList(from, to));
      }
    }
    return kept;
  }

  /// Whether a wave is weak compared with more than a quarter of the model beats, and with at least
  /// `MIN_MODEL_BEATS` of them.
  private static boolean isWeak(Candidate wave, List<Candidate> modelBeats) {
    int stronger = 0;
    for (int i = 0; i < modelBeats.size(); i++) {
      stronger += wave.strength() < WEAK_STRENGTH_RATIO * modelBeats.get(i).strength() ? 1 : 0;
    }
    return stronger >= MIN_MODEL_BEATS && 4 * stronger > modelBeats.size();
  }
}
