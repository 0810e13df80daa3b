package dev.millrace.cluster.member;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.wire.member.Registry;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Adds and revokes client keys, which are credentials for programs that use the ZeroMQ protocol.
/// Each method returns an updated copy of the cluster's registry.
final class ClientKeyRules {
  static final int MAX_KEYS = 256;

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

  private ClientKeyRules() {}

  /// Adds a key, after checking its name, its permissions and the limit on the number of keys.
  static Registry add(Registry registry, ClientKey key) {
    if (!NAME.matcher(key.name()).matches()) {
      throw invalid(
          key.name(),
          "invalid name: use up to 32 lowercase letters, digits and hyphens, starting with a letter");
    } else if (key.rights().isEmpty()) {
      throw invalid(key.name(), "it has no permissions: choose from read, write, work");
    } else if (registry.clients().size() >= MAX_KEYS) {
      throw new MillraceException(
          ErrorCode.LIMIT_HIT,
          "client key: the limit of "
              + MAX_KEYS
              + " keys has been reached: revoke some with 'millrace clients revoke'");
    }
    return registry.withClients(
        Stream.concat(registry.clients().stream(), Stream.of(key)).toList());
  }

  static Registry revoke(Registry registry, String id) {
    List<ClientKey> keys = new ArrayList<>(registry.clients());
    if (!keys.removeIf(key -> key.id().toString().equals(id) || key.id().brief().equals(id))) {
      throw invalid(id, "no such key: copy its id from 'millrace clients'");
    }
    return registry.withClients(keys);
  }

  private static MillraceException invalid(String key, String why) {
    return MillraceException.invalid("client key '" + Text.printable(key) + "': " + why);
  }
}
