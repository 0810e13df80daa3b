package dev.millrace.model.task;

/// The track record of a volunteer, which is a PC outside the cluster that runs tasks. Its results
/// are verified by computing the same piece of input a second time. The record is stored in the
/// catalog.
///
/// @param agreed the number of pieces that were verified as correct
/// @param unchecked the number of pieces that were accepted without verification
/// @param suspended whether any result was wrong. Suspension is permanent, so the agreed results
///   are always consecutive
public record VolunteerReputation(long agreed, long unchecked, boolean suspended) {
  public static final VolunteerReputation NEW = new VolunteerReputation(0, 0, false);

  /// The number of verified results after which only a sample of a volunteer's pieces is checked.
  public static final int TRUSTED_AFTER = 10;

  public boolean trusted() {
    return !suspended && agreed >= TRUSTED_AFTER;
  }

  public VolunteerReputation after(VolunteerVerdict.Kind verdict) {
    return switch (verdict) {
      case AGREED -> new VolunteerReputation(agreed + 1, unchecked, suspended);
      case UNCHECKED -> new VolunteerReputation(agreed, unchecked + 1, suspended);
      case WRONG -> new VolunteerReputation(agreed, unchecked, true);
    };
  }
}
