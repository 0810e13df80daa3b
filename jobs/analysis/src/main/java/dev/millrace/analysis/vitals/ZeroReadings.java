package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Distinguishes a loose sensor from a cardiac arrest for one person, since a monitor writes 0 for
/// both. Not thread-safe.
///
/// When a sensor is loose, the zeros are brief, and the patient's other values are the same before,
/// during and after them. This class therefore watches the other sensors while one reads 0, and
/// `classify` judges each period of zeros when it ends. A sensor is *alive* if it has a recent
/// reading that is not 0. A vital sign is *abnormal* if it is outside its normal range, and
/// *failing* if it has dropped sharply or is far outside that range (see `Sensor.isFailing`). See
/// `docs/design/analysis.md`.
final class ZeroReadings {
  // All times are in microseconds. `NONE` stands for a time that isn't set.
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long NONE = Long.MIN_VALUE;

  /// The longest period of zeros that may be attributed to a loose sensor. For an oximeter's probe,
  /// the limit is `MAX_LOOSE_PROBE_MICROS` instead.
  private static final long MAX_LOOSE_MICROS = 210 * SECOND;

  private static final long MAX_LOOSE_PROBE_MICROS = 330 * SECOND;

  /// The time constant of the exponential moving average that gives each vital sign's baseline.
  private static final double BASELINE_MICROS = 10.0 * MINUTE;

  /// The recording's timeline and analysis settings. Its `setting()` says where the recording was
  /// made: on a ward, during sleep or in daily life.
  private final SignTables tables;

  /// The sensor for each field (column index), or null if the field isn't watched.
  private final @Nullable Sensor[] byField;

  private final List<Sensor> sensors = new ArrayList<>();
  private int sensorsAtZero;
  private long nowMicros;

  private final class Sensor {
    final Column column;

    /// The vital sign that the sensor measures. Several sensors may measure the same one.
    final Column.Parameter parameter;

    /// The last non-zero reading.
    double value = Double.NaN;

    double baseline = Double.NaN;

    /// The time of the last reading, whether zero or not.
    long cellMicros = NONE;

    /// The time between the last two readings.
    long stepMicros;

    /// The length of the latest run of non-zero readings. It is kept during the zeros that follow.
    long valuesInARow;

    /// When the current run of zeros began, or `NONE` if the sensor doesn't read 0.
    long zeroMicros = NONE;

    long totalZeroMicros;

    /// Whether the sensor has ever given two non-zero readings in a row.
    boolean continuous;

    Optional<Report.Zeros> worst = Optional.empty();

    // The remaining fields describe the latest *period* of zeros. A period consists of one or more
    // runs of zeros, with only brief interruptions between them.

    /// When the period began.
    long fromMicros;

    /// Zeros that resume by this time continue the same period.
    long resumeByMicros = NONE;

    /// Whether at least two successive non-zero values came just before the period.
    boolean followsValues;

    /// Whether a vital sign was failing around the zeros.
    boolean worsened;

    /// Whether that failing vital sign was also abnormal.
    boolean critical;

    /// For a pulse: whether the blood pressure dropped to 0 together with it.
    boolean pressureStopped;

    /// For a pulse: whether breathing or blood pressure stopped with it, while no SpO2 sensor was
    /// alive. For SpO2: whether breathing stopped with it, while the pulse continued.
    boolean noSignOfLife;

    /// For a pulse: whether SpO2 dropped to 0 together with it, as when an oximeter comes off.
    boolean probeOff;

    /// Whether, at some point, no other sensor for the same vital sign was alive.
    boolean noBackupSensor;

    /// Whether the zeros followed values, and no other sensor has been seen alive since.
    boolean noOtherSensorAlive;

    /// Whether another vital sign was both abnormal and failing during the zeros.
    boolean otherVitalSignFailing;

    /// For how long another vital sign was abnormal during the zeros.
    long otherVitalSignAbnormalMicros;

    Sensor(Column column) {
      this.column = column;
      this.parameter = column.news2().orElseThrow();
    }

    boolean isZero() {
      return zeroMicros != NONE;
    }

    /// Whether the last reading is recent: no older than a minute or the sensor's own interval,
    /// whichever is longer.
    boolean isFresh() {
      return cellMicros != NONE && nowMicros - cellMicros <= Math.max(MINUTE, stepMicros);
    }

    boolean isAlive() {
      return !isZero() && isFresh();
    }

    void beginZeroPeriod() {
      fromMicros = nowMicros;
      followsValues = valuesInARow > 1;
      worsened = false;
      critical = false;
      pressureStopped = false;
      noSignOfLife = false;
      noBackupSensor = false;
      probeOff = false;
      noOtherSensorAlive = followsValues;
      otherVitalSignFailing = false;
      otherVitalSignAbnormalMicros = 0;
    }

    /// Records whether `sensor`'s vital sign is failing around this sensor's zeros. A single value
    /// between zeros is ignored as noise from a loose lead.
    void noteFailureOf(Sensor sensor) {
      if (!critical && sensor.valuesInARow > 1 && sensor.isFailing()) {
        worsened = true;
        critical = sensor.isAbnormal();
      }
    }

    /// Whether the last value is abnormal. In daily life only low values count, because a high
    /// value may be due to exercise, during which sensors slip.
    boolean isAbnormal() {
      return tables.setting() == Template.Setting.DAILY_LIFE
          ? value < column.low().orElse(0.0)
          : column.isBeyondLimits(value);
    }

    /// Whether the last value is low and well under the baseline, or so extreme that a minute of it
    /// would be given a severity (see [Threshold]). Respiration never counts.
    boolean isFailing() {
      boolean fallen =
          switch (parameter) {
            case PULSE ->
                value < (tables.setting() == Template.Setting.WARD ? 55 : 45)
                    && value < 0.75 * baseline;
            case SPO2 -> value < 93 && value < baseline - 4;
            case SYSTOLIC -> value < 90 && value < 0.8 * baseline;
            case RESPIRATION, OXYGEN, CONSCIOUSNESS, TEMPERATURE -> false;
          };
      return fallen
          || (parameter != Column.Parameter.RESPIRATION
              && Threshold.isReached(column, tables, value, /* seconds= */ 60));
    }
  }

  ZeroReadings(List<Column> columns, SignTables tables) {
    this.tables = tables;
    this.byField = new Sensor[columns.size()];
    for (int field = 0; field < byField.length; field++) {
      Column column = columns.get(field);
      // Watch the standard vital signs (those of the NEWS2 early warning score) that have a normal
      // range, except for the temperature.
      if (column.hasLimits()
          && column.news2().filter(it -> it != Column.Parameter.TEMPERATURE).isPresent()) {
        sensors.add(new Sensor(column));
        byField[field] = sensors.getLast();
      }
    }
  }

  /// Adds a sensor's value. This includes a 0 that was dropped from the data as a "no signal" code.
  void add(int field, long micros, double value) {
    Sensor sensor = byField[field];
    if (sensor == null) {
      return;
    }
    nowMicros = micros;
    // If the time has gone backwards, later zeros can't continue the previous period.
    if (micros < sensor.cellMicros) {
      sensor.resumeByMicros = NONE;
    }
    long step = sensor.cellMicros == NONE ? 0 : Math.max(0, micros - sensor.cellMicros);
    if (value != 0) {
      // Move the baseline towards the previous value, in proportion to the time since the last
      // reading. The new value is left out, so that it can be compared with the baseline.
      sensor.baseline =
          Double.isNaN(sensor.value)
              ? value
              : sensor.baseline
                  + (sensor.value - sensor.baseline)
                      * (step < BASELINE_MICROS ? step * (1 / BASELINE_MICROS) : 1);
      sensor.value = value;
      if (sensor.isZero()) {
        end(sensor, /* atEndOfRecording= */ false);
      }
      sensor.continuous |= ++sensor.valuesInARow > 1;
    } else if (!sensor.isZero()) {
      // A run of zeros begins. It continues the previous period only if it comes soon enough and
      // that period followed real values.
      sensor.zeroMicros = micros;
      if (micros > sensor.resumeByMicros || !sensor.followsValues) {
        sensor.beginZeroPeriod();
      }
      sensor.noteFailureOf(sensor);
      sensorsAtZero++;
    }
    sensor.stepMicros = step > 0 ? step : sensor.stepMicros;
    sensor.cellMicros = micros;
  }

  boolean anyAtZero() {
    return sensorsAtZero > 0;
  }

  /// Adds a block of evenly spaced, non-zero values in bulk. Call it only while no sensor reads 0.
  void addAll(int field, ColumnSlice slice) {
    Sensor sensor = byField[field];
    if (sensor == null) {
      return;
    }
    add(field, slice.micros(0), slice.values[0]);
    double weight =
        slice.stepMicros < BASELINE_MICROS ? slice.stepMicros * (1 / BASELINE_MICROS) : 1;
    double baseline = sensor.baseline;
    for (int i = 1; i < slice.count; i++) {
      baseline += (slice.values[i - 1] - baseline) * weight;
    }
    sensor.baseline = baseline;
    sensor.value = slice.last();
    sensor.valuesInARow += slice.count - 1;
    sensor.continuous |= sensor.valuesInARow > 1;
    sensor.cellMicros = slice.lastMicros();
    nowMicros = slice.lastMicros();
  }

  /// Compares each sensor that reads 0 with the other sensors. Call this after all values with the
  /// same time have been added.
  void endMoment() {
    for (int i = 0; sensorsAtZero > 0 && i < sensors.size(); i++) {
      Sensor zeroSensor = sensors.get(i);
      // Zeros don't matter while another sensor still measures the same vital sign.
      if (zeroSensor.isZero() && !anySensor(zeroSensor.parameter, Sensor::isAlive)) {
        zeroSensor.noBackupSensor = true;
        // Evidence is collected only during the first ten minutes of a run of zeros.
        if (shouldReportContinuously(zeroSensor)
            && nowMicros - zeroSensor.zeroMicros <= BASELINE_MICROS) {
          compareWithOtherSensors(zeroSensor);
        }
      }
    }
  }

  private void compareWithOtherSensors(Sensor zeroSensor) {
    // Matches the sensors that dropped to 0 at about the same time as `zeroSensor`.
    Predicate<Sensor> stopped =
        other ->
            other.isZero()
                && Math.abs(other.zeroMicros - zeroSensor.zeroMicros) <= MAX_LOOSE_MICROS;
    // If SpO2 and breathing have both stopped while the pulse continues, a single loose sensor
    // can't be the cause. This counts as an apnoea.
    boolean apnoea =
        zeroSensor.parameter == Column.Parameter.SPO2
            && anySensor(Column.Parameter.RESPIRATION, stopped.and(other -> other.followsValues))
            && anySensor(Column.Parameter.PULSE, Sensor::isAlive)
            && !anySensor(Column.Parameter.PULSE, stopped);
    zeroSensor.noSignOfLife |= apnoea;
    boolean abnormal = apnoea;
    for (Sensor other : sensors) {
      zeroSensor.noOtherSensorAlive &= !other.isAlive();
      if (other.isAlive() && other.isAbnormal()) {
        abnormal = true;
        zeroSensor.otherVitalSignFailing = zeroSensor.otherVitalSignFailing || other.isFailing();
      }
    }
    // Count each step only once, at the moment when `zeroSensor` itself has a reading.
    zeroSensor.otherVitalSignAbnormalMicros +=
        abnormal && zeroSensor.cellMicros == nowMicros ? zeroSensor.stepMicros : 0;
    if (zeroSensor.parameter == Column.Parameter.PULSE) {
      comparePulse(zeroSensor, stopped);
    }
  }

  /// Collects the evidence that applies only to a pulse that reads 0.
  ///
  /// @param stopped matches the sensors that dropped to 0 at about the same time as `pulse`
  private void comparePulse(Sensor pulse, Predicate<Sensor> stopped) {
    for (Sensor other : sensors) {
      if (other.isAlive() || stopped.test(other)) {
        pulse.noteFailureOf(other);
      }
    }
    boolean noPressure =
        anySensor(Column.Parameter.SYSTOLIC, stopped.and(other -> other.followsValues));
    pulse.pressureStopped |= noPressure;
    pulse.probeOff |= anySensor(Column.Parameter.SPO2, stopped);
    pulse.noSignOfLife |=
        !anySensor(Column.Parameter.SPO2, Sensor::isAlive)
            && (anySensor(Column.Parameter.RESPIRATION, stopped) || noPressure);
  }

  private boolean anySensor(Column.Parameter parameter, Predicate<Sensor> test) {
    for (Sensor sensor : sensors) {
      if (sensor.parameter == parameter && test.test(sensor)) {
        return true;
      }
    }
    return false;
  }

  /// Ends a sensor's run of zeros, and keeps the period if it is the sensor's worst so far. A
  /// period is ignored if it is under ten seconds, or if another sensor measured the same sign
  /// throughout it.
  private void end(Sensor sensor, boolean atEndOfRecording) {
    long toMicros = sensor.cellMicros + sensor.stepMicros;
    long length = toMicros - sensor.fromMicros;
    sensor.totalZeroMicros += toMicros - sensor.zeroMicros;
    if (sensor.noBackupSensor && length >= 10 * SECOND) {
      // The last argument of `stretch` marks a period that lasts until the end of the recording.
      // `Long.MAX_VALUE` rules that out.
      var found =
          new Report.Zeros(
              sensor.column.name(),
              tables
                  .timeline()
                  .stretch(
                      sensor.fromMicros, toMicros, atEndOfRecording ? nowMicros : Long.MAX_VALUE),
              length / 1e6,
              classify(sensor, length, atEndOfRecording));
      sensor.worst =
          Stream.concat(sensor.worst.stream(), Stream.of(found)).max(Report.Zeros.WORST_LAST);
    }
    if (!atEndOfRecording) {
      // A few values between long stretches of zeros don't count as a recovery. The period
      // continues if the zeros return within a third of this run's length, up to one minute.
      sensor.resumeByMicros = toMicros + Math.min(MINUTE, (toMicros - sensor.zeroMicros) / 3);
      sensor.zeroMicros = NONE;
      sensor.valuesInARow = 0;
      sensorsAtZero--;
    }
  }

  /// Chooses the explanation for a period of zeros. Zeros of a sign other than the pulse are put
  /// down to a loose sensor unless they follow real values and last at least a minute. After that,
  /// the first rule that finds evidence of a real event wins.
  private Report.Zeros.Context classify(
      Sensor sensor, long lengthMicros, boolean atEndOfRecording) {
    boolean pulse = sensor.parameter == Column.Parameter.PULSE;
    if (!pulse && (!sensor.followsValues || lengthMicros < MINUTE)) {
      return Report.Zeros.Context.LOOSE_SENSOR;
    }
    if (sensor.critical || (sensor.worsened && (atEndOfRecording || lengthMicros > MINUTE))) {
      return Report.Zeros.Context.PATIENT_WORSENS;
    }
    if (sensor.noSignOfLife && lengthMicros > (atEndOfRecording ? MINUTE : MAX_LOOSE_MICROS)) {
      return Report.Zeros.Context.OTHER_SIGNS_STOP;
    }
    // On a ward, the pulse was the only sign being measured, and it stopped for a long time.
    if (pulse
        && sensor.noOtherSensorAlive
        && !sensor.probeOff
        && lengthMicros > MAX_LOOSE_MICROS
        && tables.setting() == Template.Setting.WARD) {
      return Report.Zeros.Context.ONLY_SIGN_STOPS;
    }
    if (sensor.otherVitalSignAbnormalMicros >= MINUTE) {
      return sensor.otherVitalSignFailing
          ? Report.Zeros.Context.BESIDE_FAILING_SIGN
          : Report.Zeros.Context.BESIDE_ABNORMAL_SIGN;
    }
    return shouldReportContinuously(sensor) && lengthMicros > looseMicros(sensor, atEndOfRecording)
        ? Report.Zeros.Context.TOO_LONG
        : Report.Zeros.Context.LOOSE_SENSOR;
  }

  /// Whether a sensor should give values all the time. A blood pressure cuff and the oximeter of a
  /// watch do not. Respiration is excluded too: its zeros are treated as real values, and matter
  /// here only when another sign also reads 0.
  private boolean shouldReportContinuously(Sensor sensor) {
    return sensor.parameter == Column.Parameter.PULSE
        || (sensor.parameter != Column.Parameter.RESPIRATION
            && sensor.stepMicros <= 2 * MINUTE
            && tables.setting() != Template.Setting.DAILY_LIFE);
  }

  /// Returns how long zeros may last and still be attributed to a loose sensor. The first rule that
  /// matches applies:
  ///
  /// 1. A minute, if the blood pressure stopped too.
  /// 2. `MAX_LOOSE_PROBE_MICROS`, for an oximeter.
  /// 3. A minute, if a ward recording ends with no pulse and no SpO2. Oximeters and recordings
  ///    outside a ward are exempt, because people take those sensors off before they stop the
  ///    recording.
  /// 4. `MAX_LOOSE_MICROS` otherwise.
  private long looseMicros(Sensor sensor, boolean atEndOfRecording) {
    if (sensor.pressureStopped) {
      return MINUTE;
    }
    if (sensor.probeOff || sensor.parameter == Column.Parameter.SPO2) {
      return MAX_LOOSE_PROBE_MICROS;
    }
    boolean hasPulse =
        anySensor(Column.Parameter.PULSE, Sensor::isAlive)
            || anySensor(Column.Parameter.SPO2, Sensor::isAlive);
    return atEndOfRecording && !hasPulse && tables.setting() == Template.Setting.WARD
        ? MINUTE
        : MAX_LOOSE_MICROS;
  }

  /// Returns the most serious period of zeros for each sensor, together with the total length of
  /// all that sensor's zeros.
  List<Report.Zeros> finish() {
    sensors.stream()
        .filter(Sensor::isZero)
        .forEach(sensor -> end(sensor, /* atEndOfRecording= */ true));
    return sensors.stream()
        .filter(ZeroReadings::isMonitored)
        .flatMap(sensor ->
            sensor.worst.stream()
                .map(worst ->
                    new Report.Zeros(
                        worst.sign(),
                        worst.stretch(),
                        sensor.totalZeroMicros / 1e6,
                        worst.context())))
        .toList();
  }

  /// Whether a sensor's zeros are worth reporting. A pulse sensor needs at least one non-zero
  /// value, or it was simply unused. Other sensors need two in a row, because a blood pressure cuff
  /// has zeros between its isolated readings. Respiration is never reported.
  private static boolean isMonitored(Sensor sensor) {
    return sensor.parameter == Column.Parameter.PULSE
        ? !Double.isNaN(sensor.value)
        : sensor.continuous && sensor.parameter != Column.Parameter.RESPIRATION;
  }
}
