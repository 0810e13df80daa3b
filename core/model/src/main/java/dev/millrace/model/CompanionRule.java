package dev.millrace.model;

import dev.millrace.base.MillraceException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Defines the companion files that accompany each input of a job, such as the index `a.bam.bai`
/// for `a.bam`. Companions are job inputs too: each *main input* is followed by one companion per
/// pattern, and together they form a *group*. Inputs are identified here by their labels, which are
/// their names within the job.
///
/// As inputs, companions get pinned versions, keys, reuse and erasure without extra code. A missing
/// one is an error, because an aligner that gets half of a pair succeeds with a wrong result.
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

  /// Returns the patterns as they are typed on the command line.
  public List<String> texts() {
    return patterns.stream().map(CompanionPattern::toString).toList();
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  public int groupSize() {
    return 1 + patterns.size();
  }

  /// Returns the labels of an input's companions, or an empty list if the input doesn't match every
  /// pattern.
  public List<String> of(String label) {
    List<String> found = patterns.stream().flatMap(it -> it.apply(label).stream()).toList();
    return found.size() == patterns.size() ? found : List.of();
  }

  /// Returns a test for the main inputs among `labels`. A main input matches every pattern and is
  /// not a companion of another input.
  public Predicate<String> mainAmong(Collection<String> labels) {
    if (isEmpty()) {
      return _ -> true;
    }
    Set<String> companionLabels =
        labels.stream().flatMap(label -> of(label).stream()).collect(Collectors.toSet());
    return label -> !companionLabels.contains(label) && !of(label).isEmpty();
  }

  /// Returns where to look for a companion that the request doesn't list: in the input's folder,
  /// under the file name of `companionLabel`. Returns empty for an input in a system bucket, such
  /// as the uploaded copy of a local file, which has no neighbouring files.
  public static Optional<ObjectRef> beside(ObjectRef input, String companionLabel) {
    if (input.bucket().system()) {
      return Optional.empty();
    }
    String key =
        folderOf(input.key().value()) + companionLabel.substring(folderOf(companionLabel).length());
    return Optional.of(ObjectRef.current(input.bucket(), new ObjectKey(key)));
  }

  /// Returns the folder that contains the companions of a key or prefix, which is the path up to
  /// its last `/`.
  public static String folderOf(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }
}
