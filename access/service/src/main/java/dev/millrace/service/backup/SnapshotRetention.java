package dev.millrace.service.backup;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which snapshots stay. `7d` keeps the newest snapshot of each of the last seven days that have
/// one. Periods without a snapshot don't count, so neither a long break nor a clock that jumps
/// ahead makes all snapshots expire. Periods are those of UTC. Pure.
public record SnapshotRetention(Map<ChronoUnit, Integer> counts) {

  public static final String DEFAULT = "7d,4w,12m";

  private static final Pattern PART = Pattern.compile("([1-9]\\d{0,3})([hdwmy])");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of(
          "h",
          ChronoUnit.HOURS,
          "d",
          ChronoUnit.DAYS,
          "w",
          ChronoUnit.WEEKS,
          "m",
          ChronoUnit.MONTHS,
          "y",
          ChronoUnit.YEARS);

  /// A Monday on which a year began, so every kind of period began then.
  private static final LocalDateTime ORIGIN = LocalDateTime.of(1968, 1, 1, 0, 0);

  /// Reads a rule, or fails with INVALID_ARGUMENT.
  public static SnapshotRetention parse(String text) {
    Map<ChronoUnit, Integer> counts = new EnumMap<>(ChronoUnit.class);
    for (String word : text.split(",", -1)) {
      Matcher part = PART.matcher(word.strip());
      if (!part.matches()
          || counts.put(UNITS.get(part.group(2)), Integer.valueOf(part.group(1))) != null) {
        throw new MillraceException(
            ErrorCode.INVALID_ARGUMENT,
            "snapshots to keep '"
                + Text.printable(text)
                + "': not a list of periods: write for example "
                + DEFAULT
                + ", with each of h, d, w, m and y at most once");
      }
    }
    return new SnapshotRetention(counts);
  }

  /// The ids of the snapshots that stay. The newest always does. One that lacks chunks stands for
  /// no period, so it never pushes out a complete one.
  ///
  /// @param snapshots oldest first
  public Set<String> kept(List<SnapshotSummary> snapshots) {
    Set<String> kept = new HashSet<>();
    snapshots.reversed().stream().limit(1).map(SnapshotSummary::id).forEach(kept::add);
    counts.forEach((unit, count) -> {
      Set<Long> periods = new HashSet<>();
      for (SnapshotSummary snapshot : snapshots.reversed()) {
        if (snapshot.missingChunks() == 0
            && periods.size() < count
            && periods.add(unit.between(ORIGIN, utc(snapshot.createdMillis())))) {
          kept.add(snapshot.id());
        }
      }
    });
    return kept;
  }

  /// The latest time at which a snapshot of this moment is pruned, if a backup succeeds in each
  /// period from then on.
  long endMillis(long millis, Duration period) {
    long end = millis + Duration.ofDays(1).toMillis();
    for (Map.Entry<ChronoUnit, Integer> rule : counts.entrySet()) {
      end =
          Math.max(
              end,
              utc(millis)
                  .plus(rule.getValue(), rule.getKey())
                  .toInstant(ZoneOffset.UTC)
                  .toEpochMilli());
      end = Math.max(end, millis + rule.getValue() * period.toMillis());
    }
    return end + period.toMillis();
  }

  private static LocalDateTime utc(long millis) {
    return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
  }
}
