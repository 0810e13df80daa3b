package dev.millrace.model.cluster;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// A role of a cluster node. A node can have any combination of roles.
public enum Role {
  /// Keeps a copy of the catalog and votes in its Raft group, or is about to.
  MASTER,
  /// Stores file data, in volumes.
  STORAGE,
  /// Serves the API.
  GATEWAY,
  /// May become the job scheduler, which assigns tasks to workers.
  BALANCER,
  /// May run the tasks of jobs.
  WORKER;

  /// Reads what [#toString] writes.
  ///
  /// @throws MillraceException INVALID_ARGUMENT for anything else
  public static Role parse(String text) {
    for (Role role : values()) {
      if (role.toString().equals(text)) {
        return role;
      }
    }
    throw MillraceException.invalid(
        "role '%s': no such role: choose from master, storage, gateway, balancer, worker"
            .formatted(Text.printable(text)));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Reads roles that are separated by commas.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Set<Role> parseAll(String list) {
    return Set.copyOf(Stream.of(list.split(",", -1)).map(Role::parse).toList());
  }

  /// The names of roles, always in the same order.
  public static List<String> names(Set<Role> roles) {
    return roles.stream().sorted().map(Role::toString).toList();
  }
}
