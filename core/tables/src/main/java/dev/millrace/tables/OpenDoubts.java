package dev.millrace.tables;

import java.util.List;
import java.util.stream.Collectors;

/// Thrown when a file is ambiguous, and can't be read until the user has answered the questions
/// about it.
public final class OpenDoubts extends RuntimeException {
  private final List<Doubt> doubts;

  public OpenDoubts(String file, List<Doubt> doubts) {
    super(file + ": " + doubts.stream().map(Doubt::message).collect(Collectors.joining("; ")));
    this.doubts = List.copyOf(doubts);
  }

  public OpenDoubts(String file, Doubt doubt) {
    this(file, List.of(doubt));
  }

  public List<Doubt> doubts() {
    return doubts;
  }
}
