package dev.millrace.cli.process;

import dev.millrace.client.operation.NetworkOperations.LineMeasurement;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Interprets the bandwidth measurements between machines, and explains their effect on writes.
///
/// A measurement is limited by the slower of the two machines' network links. A machine's sending
/// rate is therefore taken to be its best outgoing measurement, and its receiving rate its best
/// incoming one.
///
/// @param machines one node from each machine
/// @param storing the names of the machines that store files
/// @param lines the measurements, each from one machine to another
record NetworkReport(List<Member> machines, List<String> storing, List<Measured> lines) {
  /// The factor at which a link counts as much slower. Ethernet speed grades differ by more than
  /// this, and measurements of equal links by less.
  private static final int MUCH_SLOWER = 4;

  private static final int DEFAULT_COPIES = 3;

  record Measured(Member from, Member to, LineMeasurement result) {
    long rate() {
      return result.bytesPerSecond();
    }
  }

  /// Returns a message for each link that is much slower than the others, or one summary if there
  /// is none.
  List<String> findings() {
    if (lines.isEmpty()) {
      return List.of();
    }
    long best = best(_ -> true).orElseThrow();
    List<String> findings = new ArrayList<>();
    // Find the machines that are slow with all of their partners.
    for (Member machine : machines) {
      long rate = rateOf(machine).orElse(best);
      if (rate * MUCH_SLOWER <= best) {
        findings.add(
            "The network link of %s runs at %s, while the fastest runs at %s. %s Check its cable and switch port, and avoid Wi-Fi."
                .formatted(
                    name(machine),
                    formatMegabits(rate),
                    formatMegabits(best),
                    effect(machine, rate)));
      }
    }
    // Find the routes that are slow although the machines at both ends are fast with others.
    for (Measured link : lines) {
      long slowerEndRate = Math.min(rateOf(link.from()).orElse(0), rateOf(link.to()).orElse(0));
      if (link.rate() * MUCH_SLOWER <= slowerEndRate) {
        findings.add(
            "From %s to %s the network carries only %s, although both reach %s with others. Copies that take this route are written at no more than %s. Check the switches and routers between them."
                .formatted(
                    name(link.from()),
                    name(link.to()),
                    formatMegabits(link.rate()),
                    formatMegabits(slowerEndRate),
                    formatMebibytes(link.rate())));
      }
    }
    return findings.isEmpty() ? List.of(summary()) : findings;
  }

  /// Returns the message for when no link stands out. It advises checking all machines, because the
  /// measurements are also equal if every link but one is slow: the fast machine then has no
  /// partner that is fast enough to show its rate.
  private String summary() {
    long slowest = lines.stream().mapToLong(Measured::rate).min().orElseThrow();
    return "No measurement is much slower than the others. The slowest is %s, which lets a file be written at about %s. If you expect more, check the network links of all machines."
        .formatted(formatMegabits(slowest), formatMebibytes(slowest));
  }

  /// Explains what a machine's slow link means for writes. If at most three machines store files,
  /// every file with the default three copies has one on this machine. With more machines, only
  /// some files do.
  private String effect(Member machine, long rate) {
    if (!storing.contains(machine.machine())) {
      return "It stores nothing, so only its own tasks and requests are limited to %s."
          .formatted(formatMebibytes(rate));
    }
    return (storing.size() <= DEFAULT_COPIES
            ? "It gets a copy of all files with three copies, and"
            : "It gets a copy or a shard of some files, and")
        + " these are written at no more than "
        + formatMebibytes(rate)
        + ".";
  }

  /// The speed of a machine's own link in bytes per second: the lower of its sending and receiving
  /// rates, or whichever of them was measured. Empty if neither was.
  private OptionalLong rateOf(Member machine) {
    OptionalLong sent = best(link -> link.from().equals(machine));
    OptionalLong received = best(link -> link.to().equals(machine));
    return sent.isPresent() && received.isPresent()
        ? OptionalLong.of(Math.min(sent.getAsLong(), received.getAsLong()))
        : best(link -> link.from().equals(machine) || link.to().equals(machine));
  }

  private OptionalLong best(Predicate<Measured> which) {
    return lines.stream().filter(which).mapToLong(Measured::rate).max();
  }

  static List<String> storageMachines(List<Member> members) {
    return members.stream()
        .filter(it -> it.has(Role.STORAGE))
        .map(Member::machine)
        .distinct()
        .toList();
  }

  static String name(Member machine) {
    return machine.machine() + " (" + machine.addresses().host() + ")";
  }

  static String formatMegabits(long bytesPerSecond) {
    return number(bytesPerSecond * 8 / 1e6) + " Mbit/s";
  }

  private static String formatMebibytes(long bytesPerSecond) {
    return number(bytesPerSecond / (double) (1 << 20)) + " MiB/s";
  }

  static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
  }
}
