package dev.millrace.testkit;

/// The seeds of random tests. `./check` derives the seed from the commit, and `./check --search`
/// draws a new one. `-Dmillrace.seed=N` replays one.
public final class Seeds {
  private Seeds() {}

  /// Returns the seed of this run, and prints it with the name of the test.
  public static long seed(String test) {
    long seed = Long.getLong("millrace.seed", 1);
    System.out.println(test + ": replay with -Dmillrace.seed=" + seed);
    return seed;
  }

  /// The number of rounds of a random test: `usual`, or `-Dmillrace.rounds=N` for a longer run.
  public static int rounds(int usual) {
    return Integer.getInteger("millrace.rounds", usual);
  }
}
