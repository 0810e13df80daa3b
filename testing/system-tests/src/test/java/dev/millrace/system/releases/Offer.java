package dev.millrace.system.releases;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// What a build offers to other programs: subjects, such as a command or a class, and the entries
/// of each. As text, a subject is a line, and its entries are the indented lines after it.
final class Offer {
  private static final String INDENT = "  ";

  private final Map<String, Set<String>> subjects = new LinkedHashMap<>();

  static Offer parse(String text) {
    Offer offer = new Offer();
    offer.addAll(text);
    return offer;
  }

  void addAll(String text) {
    String subject = "";
    for (String line : text.lines().toList()) {
      if (line.startsWith(INDENT)) {
        add(subject, line.strip());
      } else {
        subject = line;
      }
    }
  }

  void add(String subject, String entry) {
    subjects.computeIfAbsent(subject, _ -> new TreeSet<>()).add(entry);
  }

  void remove(String subject, String entry) {
    Objects.requireNonNull(subjects.get(subject), subject).remove(entry);
  }

  Set<String> subjects() {
    return Set.copyOf(subjects.keySet());
  }

  /// The entries that a later build lacks, each with its subject.
  List<String> missingFrom(Offer later) {
    List<String> missing = new ArrayList<>();
    subjects.forEach((subject, entries) -> {
      Set<String> present = later.subjects.getOrDefault(subject, Set.of());
      entries.stream()
          .filter(entry -> !present.contains(entry))
          .forEach(entry -> missing.add(subject + ": " + entry));
    });
    return missing;
  }

  String text() {
    StringBuilder text = new StringBuilder();
    subjects.forEach((subject, entries) -> {
      text.append(subject).append('\n');
      entries.forEach(entry -> text.append(INDENT).append(entry).append('\n'));
    });
    return text.toString();
  }
}
