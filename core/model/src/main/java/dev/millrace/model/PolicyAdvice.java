package dev.millrace.model;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;

/// Tells a person what a storage policy costs and survives, and which one suits a cluster.
public final class PolicyAdvice {
  /// On fewer machines, stripes survive fewer losses than `auto` does.
  private static final int MACHINES_FOR_TWO_PARITIES = 4;

  private PolicyAdvice() {}

  /// Describes a policy, such as `takes 1.5 times the size of a file, and survives the loss of 2
  /// machines`.
  public static String describe(StoragePolicy policy) {
    int losses = policy.members() - policy.needed();
    if (losses == 0) {
      return "takes the size of a file, and does not survive the loss of its machine";
    }
    String upTo = policy instanceof StoragePolicy.Auto ? "up to " : "";
    BigDecimal factor =
        BigDecimal.valueOf(policy.members())
            .divide(BigDecimal.valueOf(policy.needed()), 2, RoundingMode.HALF_UP);
    return "takes "
        + upTo
        + factor.stripTrailingZeros().toPlainString()
        + " times the size of a file, and survives the loss of "
        + upTo
        + losses
        + (losses == 1 ? " machine" : " machines");
  }

  /// The policy that saves space on this many machines. From four machines on it survives the loss
  /// of two, as three copies do. From seven on it leaves one machine to repair to.
  public static StoragePolicy spaceEfficient(int machines) {
    if (machines < MACHINES_FOR_TWO_PARITIES) {
      return machines == 3 ? new StoragePolicy.Erasure(2, 1) : StoragePolicy.AUTO;
    }
    return new StoragePolicy.Erasure(Math.clamp(machines - 3, Math.min(machines - 2, 4), 8), 2);
  }

  /// Suggests stripes where they are as safe as three copies.
  public static Optional<String> suggestion(int machines) {
    StoragePolicy policy = spaceEfficient(machines);
    return machines < MACHINES_FOR_TWO_PARITIES
        ? Optional.empty()
        : Optional.of(
            "for large files on these %s machines, %s %s"
                .formatted(machines, policy, describe(policy)));
  }

  /// Warns of stripes that take no writes while one of the machines is off.
  public static Optional<String> warning(StoragePolicy policy, int machines) {
    return policy instanceof StoragePolicy.Erasure && policy.minimum(machines) >= machines
        ? Optional.of("it accepts writes only while all " + machines + " machines are running")
        : Optional.empty();
  }
}
