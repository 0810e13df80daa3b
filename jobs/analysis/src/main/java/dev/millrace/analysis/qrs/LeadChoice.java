package dev.millrace.analysis.qrs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Combines the heartbeats detected in several ECG leads into one sequence, by choosing the best
/// lead for each second of a block of samples.
///
/// Each second of each lead has a cost, and so does each switch between leads. The Viterbi
/// algorithm finds the cheapest path. The other leads are then used to correct individual beats.
///
/// A lead's *noise* is the strength of its slopes between beats, as a fraction of a typical beat's.
/// A beat is *clear* if it is strong and its shape recurs.
///
/// Leads aren't summed, because a sum would include the noise of the worst one.
final class LeadChoice {
  /// Noise below this level does no harm, so it is no reason to leave a lead.
  private static final double HARMLESS_NOISE = 0.08;

  // The weights of the terms in `costs`, and the cost of switching to another lead.
  private static final double NOISE_WEIGHT = 4;
  private static final double DISSIMILARITY_WEIGHT = 3;
  private static final double MAX_DISSIMILARITY = 0.3;
  private static final double MISSED_COST = 1;
  private static final double SPIKE_COST = 0.1;
  private static final double SWITCH_COST = 0.7;

  /// A small extra cost for every lead but the first, so that the first one wins a tie.
  private static final double LATER_LEAD_COST = 0.05;

  /// The maximum noise at which a lead can be used to correct another.
  private static final double MAX_CORRECTING_LEAD_NOISE = 0.2;

  /// Above this noise, an unclear beat that the rhythm doesn't need is dropped as an artefact.
  private static final double ARTEFACT_NOISE = 0.15;

  /// A wave that is further than this from every beat must be a separate beat. A closer one may be
  /// a P or T wave, which are the smaller waves just before and after a beat.
  private static final double MIN_SEPARATE_BEAT_SECONDS = 0.36;

  /// Multiples of the typical interval between beats. An interval below
  /// `MAX_COMPLETE_INTERVAL_RATIO` has no missed beat, and one above `LONG_INTERVAL_RATIO` may have
  /// one.
  private static final double MAX_COMPLETE_INTERVAL_RATIO = 1.2;

  private static final double LONG_INTERVAL_RATIO = 1.4;

  /// A beat of one lead: the lead's index, the beat's index within that lead, and its time.
  record Chosen(int lead, int beat, double seconds) {}

  private final List<Lead> leads;

  private LeadChoice(List<Lead> leads) {
    this.leads = leads;
  }

  /// Returns the combined beats of all leads, in time order.
  static List<Chosen> beats(List<Lead> leads) {
    leads.forEach(lead -> lead.markSpikes(leads));
    LeadChoice choice = new LeadChoice(leads);
    List<Chosen> beats = choice.collectBeats(choice.leadPerSecond());
    return beats.size() < 3 ? beats : choice.corrected(beats);
  }

  /// Returns the cost of using a lead in each second. It rises with noise, with artefacts (spikes),
  /// with beats unlike their neighbours, and with beats that another lead shows clearly but this
  /// one misses.
  private double[] costs(int index) {
    Lead lead = leads.get(index);
    double[] costs = new double[lead.wholeSeconds()];
    for (int second = 0; second < costs.length; second++) {
      costs[second] =
          NOISE_WEIGHT * Math.max(HARMLESS_NOISE, lead.noise(second))
              + SPIKE_COST * lead.spikesNear(second)
              + (index == 0 ? 0 : LATER_LEAD_COST);
    }
    for (int beat = 0; beat < lead.beatCount(); beat++) {
      costs[(int) lead.seconds(beat)] +=
          DISSIMILARITY_WEIGHT * Math.min(MAX_DISSIMILARITY, 1 - lead.similarity(beat));
    }
    // Charge for each clear beat of another lead that has no beat nearby in this one. `nearest` is
    // negative if this lead has no beats. A beat that all other leads show costs `MISSED_COST`.
    for (Lead other : leads) {
      for (int beat = 0; beat < other.beatCount(); beat++) {
        double seconds = other.seconds(beat);
        int nearest = lead.nearestBeat(seconds);
        if (other.isClear(beat)
            && !other.isSpike(beat)
            && (nearest < 0
                || Math.abs(lead.seconds(nearest) - seconds) > MIN_SEPARATE_BEAT_SECONDS)) {
          costs[(int) seconds] += MISSED_COST / (leads.size() - 1);
        }
      }
    }
    return costs;
  }

  /// Returns the index of the chosen lead for each second.
  private int[] leadPerSecond() {
    int[] leadPerSecond = new int[leads.getFirst().wholeSeconds()];
    double[][] totals = new double[leads.size()][];
    for (int lead = 0; lead < totals.length; lead++) {
      totals[lead] = costs(lead);
    }
    // Forward pass: turn `totals[lead][second]` into the cost of the cheapest path that ends there,
    // by either staying on the lead or switching from the previous second's cheapest lead.
    // `leadPerSecond` temporarily holds the lead with the lowest total in each second.
    for (int second = 0; second < leadPerSecond.length; second++) {
      for (int lead = 0; lead < totals.length; lead++) {
        if (second > 0) {
          double changed = totals[leadPerSecond[second - 1]][second - 1] + SWITCH_COST;
          totals[lead][second] += Math.min(totals[lead][second - 1], changed);
        }
        if (totals[lead][second] < totals[leadPerSecond[second]][second]) {
          leadPerSecond[second] = lead;
        }
      }
    }
    // Backward pass: use the same lead as in the following second, unless a switch is cheaper.
    for (int second = leadPerSecond.length - 2; second >= 0; second--) {
      if (totals[leadPerSecond[second + 1]][second]
          <= totals[leadPerSecond[second]][second] + SWITCH_COST) {
        leadPerSecond[second] = leadPerSecond[second + 1];
      }
    }
    return leadPerSecond;
  }

  /// Collects the beats from the chosen lead for each second. Around a switch, both leads are used,
  /// because they may place the same beat on different sides of the switch.
  private List<Chosen> collectBeats(int[] leadPerSecond) {
    List<Chosen> all = new ArrayList<>();
    for (int lead = 0; lead < leads.size(); lead++) {
      for (int beat = 0; beat < leads.get(lead).beatCount(); beat++) {
        double seconds = leads.get(lead).seconds(beat);
        // Take the beat if its lead is chosen at that time, or will be a moment later.
        int soon = Math.min((int) (seconds + Lead.SAME_BEAT_SECONDS), leadPerSecond.length - 1);
        if ((leadPerSecond[(int) seconds] == lead || leadPerSecond[soon] == lead)
            && !leads.get(lead).isSpike(beat)) {
          all.add(new Chosen(lead, beat, seconds));
        }
      }
    }
    all.sort(Comparator.comparingDouble(Chosen::seconds));
    // Drop duplicates: the heart can't beat twice within the refractory period.
    List<Chosen> beats = new ArrayList<>();
    for (Chosen one : all) {
      if (beats.isEmpty()
          || one.seconds - beats.getLast().seconds >= BeatDetector.REFRACTORY_SECONDS) {
        beats.add(one);
      }
    }
    return beats;
  }

  /// Fills unusually long intervals with beats from low-noise leads, and removes artefacts.
  private List<Chosen> corrected(List<Chosen> beats) {
    double[] typicalIntervals =
        BeatDetector.typicalIntervals(beats.stream().mapToDouble(Chosen::seconds).toArray());
    List<Chosen> kept = new ArrayList<>(List.of(beats.getFirst()));
    for (int i = 1; i < beats.size(); i++) {
      Chosen beat = beats.get(i);
      double before = kept.getLast().seconds;
      // The beat is extra if its two neighbours are only about one typical interval apart.
      boolean extra =
          i + 1 < beats.size()
              && beats.get(i + 1).seconds - before
                  < MAX_COMPLETE_INTERVAL_RATIO * typicalIntervals[i];
      if (beat.seconds - before > LONG_INTERVAL_RATIO * typicalIntervals[i]) {
        fillPause(kept, beat.seconds);
      }
      if (!isArtefact(beat, extra)) {
        kept.add(beat);
      }
    }
    return kept;
  }

  /// Adds any beats that a low-noise lead shows between the last beat and `untilSeconds`.
  private void fillPause(List<Chosen> beats, double untilSeconds) {
    for (int index = 0; index < leads.size(); index++) {
      Lead lead = leads.get(index);
      for (int beat = Math.max(0, lead.nearestBeat(beats.getLast().seconds));
          beat < lead.beatCount() && lead.seconds(beat) < untilSeconds - MIN_SEPARATE_BEAT_SECONDS;
          beat++) {
        double seconds = lead.seconds(beat);
        if (seconds > beats.getLast().seconds + MIN_SEPARATE_BEAT_SECONDS
            && lead.isClear(beat)
            && lead.noise(seconds) < MAX_CORRECTING_LEAD_NOISE) {
          beats.add(new Chosen(index, beat, seconds));
        }
      }
    }
  }

  /// Whether a beat is an artefact. All of the following must hold:
  ///
  /// - The rhythm is complete without the beat.
  /// - The beat is weak, or its shape doesn't recur (`Lead.isClear` is false).
  /// - The beat lies in noise, or most of the other usable leads don't show it. For this vote, a
  ///   lead is usable up to twice `MAX_CORRECTING_LEAD_NOISE`.
  ///
  /// @param extra whether the rhythm is complete without the beat
  private boolean isArtefact(Chosen beat, boolean extra) {
    Lead own = leads.get(beat.lead);
    if (!extra || own.isClear(beat.beat)) {
      return false;
    }
    // Each other usable lead votes +1 if it lacks the beat, and -1 if it shows it.
    int votes = 0;
    for (int index = 0; index < leads.size(); index++) {
      Lead other = leads.get(index);
      if (index != beat.lead && other.noise(beat.seconds) < 2 * MAX_CORRECTING_LEAD_NOISE) {
        votes += other.matchingBeat(beat.seconds) < 0 ? 1 : -1;
      }
    }
    return votes > 0 || own.noise(beat.seconds) > ARTEFACT_NOISE;
  }
}
