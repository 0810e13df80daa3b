package dev.millrace.analysis.ecg;

/// Classifies a beat by its timing and shape. A label is not a diagnosis.
public enum BeatLabel {
  /// The beat is on time, and has the usual shape.
  NORMAL("N", 0),
  /// The beat is early, and has the usual shape.
  EARLY("S", 1),
  /// The beat is early, and has an unusual shape.
  EARLY_OTHER_SHAPE("V", 2),
  /// The beat has an unusual shape but is not early, or it occurs in noise or in a long run of fast
  /// beats.
  OTHER("Q", 3);

  private final String symbol;
  private final int number;

  BeatLabel(String symbol, int number) {
    this.number = number;
    this.symbol = symbol;
  }

  /// The letter in `beats.csv`.
  public String symbol() {
    return symbol;
  }

  /// The number that represents this label in the "ECG beats" chart.
  public int number() {
    return number;
  }

  public boolean isEarly() {
    return this == EARLY || this == EARLY_OTHER_SHAPE;
  }
}
