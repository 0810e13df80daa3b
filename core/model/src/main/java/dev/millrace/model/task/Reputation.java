package dev.millrace.model.task;

/// How the results of a volunteer have turned out. The catalog stores it.
///
/// @param agreed pieces that were checked, and were right
/// @param unchecked pieces that were accepted without a check
/// @param suspended whether one was wrong. That is final, so all agreements are in a row
public record Reputation(long agreed, long unchecked, boolean suspended) {
  public static final Reputation NEW = new Reputation(0, 0, false);

  /// The agreements after which not every piece is checked.
  public static final int TRUSTED_AFTER = 10;

  public boolean trusted() {
    return !suspended && agreed >= TRUSTED_AFTER;
  }

  public Reputation after(Verdict.Kind verdict) {
    return switch (verdict) {
      case AGREED -> new Reputation(agreed + 1, unchecked, suspended);
      case UNCHECKED -> new Reputation(agreed, unchecked + 1, suspended);
      case WRONG -> new Reputation(agreed, unchecked, true);
    };
  }
}
