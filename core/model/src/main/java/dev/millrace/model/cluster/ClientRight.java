package dev.millrace.model.cluster;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the holder of a [ClientKey] may do.
public enum ClientRight {
  /// Fetch any file, except those of Millrace itself.
  READ,
  /// Store files in the same buckets.
  WRITE,
  /// Run the tasks of the program that has the key's name.
  WORK;

  /// Reads what [#names] writes.
  ///
  /// @throws MillraceException INVALID_ARGUMENT for anything else
  public static Set<ClientRight> parseAll(List<String> names) {
    return names.stream().map(ClientRight::parse).collect(Collectors.toUnmodifiableSet());
  }

  private static ClientRight parse(String name) {
    return Stream.of(values())
        .filter(right -> right.toString().equals(name))
        .findFirst()
        .orElseThrow(() ->
            MillraceException.invalid(
                "permission '%s': no such permission: choose from read, write, work"
                    .formatted(Text.printable(name))));
  }

  /// The names of rights, always in the same order.
  public static List<String> names(Set<ClientRight> rights) {
    return rights.stream().sorted().map(ClientRight::toString).toList();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
