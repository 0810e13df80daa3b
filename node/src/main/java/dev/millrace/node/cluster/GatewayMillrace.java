package dev.millrace.node.cluster;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Admin;
import dev.millrace.client.Files;
import dev.millrace.client.Jobs;
import dev.millrace.client.Millrace;
import dev.millrace.client.Plans;
import dev.millrace.client.remote.MemberApis;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.Member;
import dev.millrace.net.ClusterView;
import dev.millrace.net.peer.LeaderSearch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// A cluster as one of its gateways serves it. Files are read and written here. The administration
/// of the cluster is passed on to the leading master.
public final class GatewayMillrace implements Millrace {
  /// Several elections fit into this time. With a last attempt at a silent master it is 15 s.
  private static final Duration SEARCH = Duration.ofSeconds(9);

  /// An attempt that lasted longer was not spent on finding out that its master is silent.
  private static final Duration SILENT_ATTEMPT = Duration.ofSeconds(7);

  private final Files files;
  private final Supplier<Plans> plans;
  private final ClusterView view;
  private final LeaderSearch search;
  private final MemberApis members;
  private final Jobs jobs;
  private final Admin admin;

  /// @param own administers this node alone
  /// @param contexts for connections to the data ports of members
  public GatewayMillrace(
      Files files,
      Supplier<Plans> plans,
      Jobs jobs,
      Admin own,
      ClusterView view,
      Function<NodeId, SSLContext> contexts) {
    this.files = files;
    this.plans = plans;
    this.view = view;
    this.search = new LeaderSearch(view);
    this.members = new MemberApis(contexts);
    this.jobs = jobs;
    this.admin = new GatewayAdmin(own, members.leader(this::atLeader), view, members::admin);
  }

  /// A call can wait at the leader for a long time, for example for a rotation of the keys. When
  /// that leader fails, the search for the next one has its full time.
  private <T> T atLeader(Function<Member, T> call) {
    Clock clock = Clock.system();
    Optional<NodeId> leader = view.map().leader().filter(id -> !view.unreachable().contains(id));
    long startNanos = clock.nanoTime();
    try {
      if (leader.isPresent()) {
        return call.apply(member(leader.get()));
      }
    } catch (MillraceException _) {
      // The search tries this master again, and reports what is wrong.
    }
    Duration spent = Duration.ofNanos(clock.nanoTime() - startNanos);
    Duration left = spent.compareTo(SILENT_ATTEMPT) > 0 ? SEARCH : SEARCH.minus(spent);
    return search.call(left, (master, _) -> call.apply(member(master)));
  }

  private Member member(NodeId node) {
    return view.map()
        .member(node)
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.NOT_LEADER, "node " + node.brief() + ": it was removed: ask another"));
  }

  @Override
  public Files files() {
    return files;
  }

  @Override
  public Plans plans() {
    return plans.get();
  }

  @Override
  public Jobs jobs() {
    return jobs;
  }

  @Override
  public Admin admin() {
    return admin;
  }

  /// Breaks off the calls to other members.
  @Override
  public void close() {
    members.close();
  }
}
