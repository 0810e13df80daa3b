package dev.millrace.model;

import dev.millrace.base.MillraceException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The further files that each input of a job brings. They are inputs of the job themselves: each
/// *main input* is followed by one companion for each pattern, and together they are a *group*. See
/// decision 115.
public record CompanionRule(List<CompanionPattern> patterns) {
  public static final int MOST_PATTERNS = 16;
  public static final CompanionRule NONE = new CompanionRule(List.of());

  /// @throws MillraceException INVALID_ARGUMENT
  public CompanionRule {
    patterns = List.copyOf(patterns);
    if (patterns.size() > MOST_PATTERNS) {
      throw MillraceException.invalid(
          "--companion: an input can have at most "
              + MOST_PATTERNS
              + " companions: use fewer patterns");
    }
  }

  /// Reads the form of [#texts].
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static CompanionRule parse(List<String> texts) {
    return texts.isEmpty()
        ? NONE
        : new CompanionRule(texts.stream().map(CompanionPattern::parse).toList());
  }

  /// The patterns as people type them.
  public List<String> texts() {
    return patterns.stream().map(CompanionPattern::toString).toList();
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  public int groupSize() {
    return 1 + patterns.size();
  }

  /// The labels of the companions of an input. None unless it matches all patterns.
  public List<String> of(String label) {
    List<String> found = patterns.stream().flatMap(it -> it.apply(label).stream()).toList();
    return found.size() == patterns.size() ? found : List.of();
  }

  /// Tells the main inputs among `labels`: those that match all patterns, and are not the companion
  /// of another.
  public Predicate<String> mainAmong(Collection<String> labels) {
    if (isEmpty()) {
      return _ -> true;
    }
    Set<String> brought =
        labels.stream().flatMap(label -> of(label).stream()).collect(Collectors.toSet());
    return label -> !brought.contains(label) && !of(label).isEmpty();
  }

  /// Where a companion is looked for when a request does not name it. The result is absent for the
  /// copy of a local file, which has no neighbours.
  public static Optional<ObjectRef> beside(ObjectRef input, String companionLabel) {
    if (input.bucket().system()) {
      return Optional.empty();
    }
    String key =
        folderOf(input.key().value()) + companionLabel.substring(folderOf(companionLabel).length());
    return Optional.of(ObjectRef.current(input.bucket(), new ObjectKey(key)));
  }

  /// The folder in which the companions of a key or a prefix are: its text up to the last `/`.
  public static String folderOf(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }
}
