package dev.millrace.model;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/// Limits on the resources that a volunteer PC contributes to jobs, as set by the PC's owner.
///
/// @param cores the CPU limit, in cores
/// @param memoryBytes the resident memory of the whole process
/// @param hours the working hours in the PC's time zone, such as `18-08`, or absent for all day
/// @param onlyWhenIdle whether to pause while other programs are using the CPU
public record VolunteerLimits(
    double cores, long memoryBytes, Optional<String> hours, boolean onlyWhenIdle) {
  private static final double MIN_CORES = 0.1;
  private static final double MAX_CORES = 4096;
  private static final Pattern HOURS = Pattern.compile("([01]?[0-9]|2[0-3])-([01]?[0-9]|2[0-4])");

  /// Validates the limits.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public VolunteerLimits {
    if (!(cores >= MIN_CORES && cores <= MAX_CORES)) {
      throw invalid("cores " + cores + ": out of range: give 0.1 to 4096");
    }
    if (memoryBytes <= 0) {
      throw invalid("memory: invalid size: use a value such as 1GiB");
    }
    if (hours.isPresent()
        && (!HOURS.matcher(hours.get()).matches()
            || hour(hours.get(), 0) == hour(hours.get(), 1))) {
      throw invalid(
          "hours '%s': invalid range: use different start and end hours, such as 18-08"
              .formatted(Text.printable(hours.get())));
    }
  }

  private static int hour(String range, int index) {
    return Integer.parseInt(range.split("-", -1)[index]);
  }

  /// Whether the PC may work during this hour of the day. The end of the range is exclusive.
  public boolean allows(int hourOfDay) {
    if (hours.isEmpty()) {
      return true;
    }
    int from = hour(hours.get(), 0);
    int to = hour(hours.get(), 1);
    return from < to ? hourOfDay >= from && hourOfDay < to : hourOfDay >= from || hourOfDay < to;
  }

  /// Describes the limits in a phrase for people.
  public String describe() {
    return BigDecimal.valueOf(cores).stripTrailingZeros().toPlainString()
        + (cores == 1 ? " core, " : " cores, ")
        + ByteUnits.format(memoryBytes)
        + hours.map(range -> ", hours " + range).orElse("")
        + (onlyWhenIdle ? ", only when idle" : "");
  }
}
