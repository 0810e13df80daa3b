package dev.millrace.service.analyses;

import dev.millrace.client.operation.AttentionOperations.Seen;
import java.util.List;
import java.util.Optional;

/// Whether an analysis needs a person. It is in the record of the analysis, so it follows its moves
/// and ends with its erasure. Its figures stay in the report, which is encrypted.
///
/// @param priority orders those of one standing; the highest comes first
/// @param message present until the receivers of the alerts have it
/// @param earlier present while the result of an earlier release is being recomputed
record Review(
    Standing standing,
    double priority,
    Optional<Seen> seen,
    Optional<Message> message,
    Optional<Earlier> earlier) {
  static final Review PENDING = new Review(Standing.PENDING, 0, Optional.empty(), Optional.empty());
  static final Review CLOSED = new Review(Standing.CLOSED, 0, Optional.empty(), Optional.empty());

  Review(Standing standing, double priority, Optional<Seen> seen, Optional<Message> message) {
    this(standing, priority, seen, message, Optional.empty());
  }

  /// What people already know from the result that is being recomputed.
  ///
  /// @param findings the first [#MAX_FINDINGS] of [Verdict#findings]
  record Earlier(Standing standing, List<Integer> findings, Optional<Seen> seen) {
    static final int MAX_FINDINGS = 500;

    /// Whether a result has nothing that is new or worse.
    boolean covers(Verdict verdict) {
      return verdict.standing() == Standing.NOT_JUDGED
          || (verdict.standing() == standing && findings.containsAll(verdict.findings()));
    }
  }

  /// The names are keys of the index.
  enum Standing {
    /// The report has not been read yet.
    PENDING,
    NEEDS_LOOK,
    QUESTION,
    FAILED,
    NOT_JUDGED,
    /// Nothing stands out, or it is old, or a later analysis has answered it. It stays so.
    CLOSED
  }

  /// What a rule tells the receivers of the alerts.
  ///
  /// @param origin with which its link begins; empty until the analysis has ended
  /// @param details present when the rule has asked for the name and the finding; empty until then
  /// @param sent the channels that have it
  record Message(String rule, String origin, Optional<String> details, List<String> sent) {}

  /// Whether the analysis is on the first pages.
  boolean open() {
    return standing != Standing.CLOSED && seen.isEmpty();
  }

  /// Whether its message is ready to be sent.
  boolean due() {
    return open() && standing != Standing.PENDING && message.isPresent();
  }

  Review with(Optional<Message> other) {
    return new Review(standing, priority, seen, other, earlier);
  }

  Review after(Optional<Earlier> other) {
    return new Review(standing, priority, seen, message, other);
  }

  /// No one is told of what was seen.
  Review seenBy(Optional<Seen> other) {
    return new Review(standing, priority, other, Optional.empty());
  }
}
