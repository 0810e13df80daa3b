package dev.millrace.model.cluster;

import dev.millrace.base.Text;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Maps a cluster's nodes to their machine names, for use in messages. Most of Millrace knows a
/// node only by its id, so the name is added when a message is displayed. Immutable.
///
/// @param byBrief the machine name for each node's short id
public record MachineNames(Map<String, String> byBrief) {
  /// The file in a node's data directory that stores the names, in the format of [#text].
  public static final String FILE = "machines";

  private static final Pattern NODE = Pattern.compile("\\b(?:node|master|worker) ([0-9a-f]{8})\\b");

  /// Matches the default `machine` label, which is no more informative than a node id.
  private static final Pattern MACHINE_ID = Pattern.compile("[0-9a-f]{12,}");

  public MachineNames {
    byBrief = Collections.unmodifiableMap(new TreeMap<>(byBrief));
  }

  public static MachineNames of(Collection<Member> members) {
    return new MachineNames(
        members.stream()
            .filter(member -> !MACHINE_ID.matcher(member.machine()).matches())
            .collect(
                Collectors.toMap(member -> member.id().brief(), Member::machine, (one, _) -> one)));
  }

  /// Parses the format of [#text], ignoring lines that don't match it.
  public static MachineNames parse(String text) {
    return new MachineNames(
        text.lines()
            .map(line -> line.split(" ", -1))
            .filter(words -> words.length == 2)
            .collect(Collectors.toMap(words -> words[0], words -> words[1], (one, _) -> one)));
  }

  /// One line for each node: its brief id and its machine.
  public String text() {
    return byBrief.entrySet().stream()
        .map(node -> node.getKey() + " " + node.getValue() + "\n")
        .collect(Collectors.joining());
  }

  /// Adds machine names to a message. For example, `node 8c11ab22` becomes `beta's node 8c11ab22`.
  public String addTo(String message) {
    return NODE.matcher(message)
        .replaceAll(found -> {
          String name = byBrief.get(found.group(1));
          return Matcher.quoteReplacement(
              name == null ? found.group() : Text.printable(name) + "'s " + found.group());
        });
  }
}
