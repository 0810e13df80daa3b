package dev.millrace.analysis.table;

import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Cells;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Recognises a monitor's status codes in a heart rate column by comparing it with a second one.
/// For example, an `HR` of 4 beside an oximeter's pulse of 72 means that an ECG lead is loose. Not
/// thread-safe.
final class PulseCodes {
  /// A rate below this may be a status code.
  static final int MIN_RATE = 15;

  /// A rate from the other sensor is trusted as a real pulse only if it lies in this range.
  private static final double MIN_TRUSTED_RATE = 30;

  private static final double MAX_TRUSTED_RATE = 220;

  /// The maximum time between two rates that are compared, since the sensors may write their rows
  /// at different times.
  private static final long MAX_SKEW_MICROS = 30_000_000;

  private final Fields fields;
  private final int[] pulseFields;

  /// The latest value of each heart rate field in `pulseFields` (NaN if it was dropped), and the
  /// row that it came from.
  private final double[] rates;

  private final @Nullable Reading[] rows;

  PulseCodes(Fields fields) {
    this.fields = fields;
    int[] found = fields.indexesWhere(field -> isPulse(field.column()));
    this.pulseFields = found.length > 1 ? found : new int[0];
    this.rates = new double[pulseFields.length];
    this.rows = new Reading[pulseFields.length];
  }

  static boolean isPulse(Column column) {
    return column.news2().equals(Optional.of(Column.Parameter.PULSE));
  }

  /// Records the rates in a row. Call this for all rows with the same time before calling
  /// [#dropStatusCodes].
  void add(Reading row) {
    for (int i = 0; pulseFields.length > 0 && i < row.cells().size(); i++) {
      int pulse = Arrays.binarySearch(pulseFields, row.cells().field(i));
      if (pulse >= 0) {
        rates[pulse] = row.cells().value(i);
        rows[pulse] = row;
      }
    }
  }

  /// Marks a row's heart rates as "no signal" if they are status codes. A rate is a code if it is
  /// below `MIN_RATE` or a known no-signal value, and differs from the other sensor's rate by more
  /// than a factor of two.
  void dropStatusCodes(Reading row) {
    Cells cells = row.cells();
    for (int i = 0; pulseFields.length > 0 && i < cells.size(); i++) {
      if (cells.state(i) == Cells.State.VALUE
          && Arrays.binarySearch(pulseFields, cells.field(i)) >= 0
          && (cells.value(i) < MIN_RATE
              || fields.column(cells.field(i)).noSignal().contains(cells.value(i)))
          && isContradicted(row, cells.value(i))) {
        cells.setState(i, Cells.State.NO_SIGNAL);
      }
    }
  }

  /// Whether another sensor shows a plausible pulse for the same person at about the same time, and
  /// one of the two rates is more than twice the other, as with 4 and 72.
  private boolean isContradicted(Reading row, double rate) {
    for (int i = 0; i < pulseFields.length; i++) {
      Reading other = rows[i];
      if (other != null
          && other.person().equals(row.person())
          && Math.abs(row.micros() - other.micros()) <= MAX_SKEW_MICROS
          && rates[i] >= MIN_TRUSTED_RATE
          && rates[i] <= MAX_TRUSTED_RATE
          && Math.max(rate, rates[i]) > 2 * Math.min(rate, rates[i])) {
        return true;
      }
    }
    return false;
  }
}
