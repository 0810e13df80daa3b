package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Admin;
import dev.millrace.client.remote.MemberApis;
import dev.millrace.home.Home;
import dev.millrace.model.cluster.Member;
import dev.millrace.net.member.MemberProxy;
import java.nio.file.Path;
import java.util.function.Function;

/// Connects to the node that runs on a data directory (home), through its data port and with the
/// node's own certificate. This lets the directory's owner administer a node that has no API,
/// without a token.
final class LocalDataPortClient {
  private LocalDataPortClient() {}

  /// @throws MillraceException UNAVAILABLE when the node does not run
  static <T> T call(Path home, Clock clock, Function<Admin, T> call) {
    try (MemberProxy node = new MemberProxy(Home.cluster(home), clock);
        MemberApis apis = new MemberApis(node::context)) {
      Member member =
          node.map()
              .member(node.self())
              .orElseThrow(() ->
                  new MillraceException(
                      ErrorCode.ACCESS_DENIED,
                      "home %s: its node was removed from the cluster: join with an empty home"
                          .formatted(home)));
      return call.apply(apis.admin(member));
    }
  }
}
