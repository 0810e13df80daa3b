package dev.millrace.model;

import java.util.List;

/// The total result of several scrubs.
///
/// @param damaged one line for each damaged chunk: its file and offset. Of very many, it has only
///   some. It has more than `repaired` lines whenever damage is left
/// @param repaired how many of them were replaced by a copy from another node
/// @param damagedCount all damaged chunks, listed or not
/// @param repairedCount how many of all were replaced
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record ScrubSummary(
    long chunks,
    long bytes,
    List<String> damaged,
    long repaired,
    long damagedCount,
    long repairedCount) {
  public ScrubSummary {
    damaged = List.copyOf(damaged);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public ScrubSummary(long chunks, long bytes, List<String> damaged, long repaired) {
    this(chunks, bytes, damaged, repaired, damaged.size(), repaired);
  }

  public static ScrubSummary total(List<ScrubSummary> parts) {
    return new ScrubSummary(
        parts.stream().mapToLong(ScrubSummary::chunks).sum(),
        parts.stream().mapToLong(ScrubSummary::bytes).sum(),
        parts.stream().flatMap(part -> part.damaged().stream()).toList(),
        parts.stream().mapToLong(ScrubSummary::repaired).sum(),
        parts.stream().mapToLong(ScrubSummary::damagedCount).sum(),
        parts.stream().mapToLong(ScrubSummary::repairedCount).sum());
  }
}
