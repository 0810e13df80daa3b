package dev.millrace.model.cluster;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What an external program may do with its [ClientKey], the credential for a gateway's ZeroMQ
/// port.
public enum ClientRight {
  /// Read any file, except those in Millrace's system buckets.
  READ,
  /// Store files in any bucket except the system buckets.
  WRITE,
  /// Act as a worker, and run the tasks of jobs whose program has the same name as the key.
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
