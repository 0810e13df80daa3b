package dev.millrace.client.remote;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Admin;
import dev.millrace.client.Jobs;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.model.Endpoint;
import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.model.cluster.Member;
import java.io.OutputStream;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// The API of other members of a cluster, as a gateway reaches it: at their data ports, under
/// mutual TLS. Thread-safe.
public final class MemberApis implements AutoCloseable {
  /// Finds the leading master, or the primary balancer.
  public interface Search {
    /// Makes a call at one node after the other, while it fails with NOT_LEADER or UNAVAILABLE.
    <T> T atLeader(Function<Member, T> call);
  }

  private final Function<NodeId, SSLContext> contexts;
  private final ApiPool pool = new ApiPool(() -> true);

  /// @param contexts each accepts only the node that it is for
  public MemberApis(Function<NodeId, SSLContext> contexts) {
    this.contexts = contexts;
  }

  /// The administration of one member.
  public Admin admin(Member member) {
    return new RemoteAdmin(api(member));
  }

  /// The administration at the master that leads at the time of each call.
  public Admin leader(Search search) {
    return new RemoteAdmin(new AtLeader(search));
  }

  /// The jobs at the balancer that is the primary at the time of each call.
  ///
  /// @param withLongTimeout the search for [Jobs#await]
  /// @param answers does [Jobs#output], which the primary can't
  public Jobs primary(
      Search search,
      Search withLongTimeout,
      IdSource ids,
      BiConsumer<JobId, OutputStream> answers) {
    return new ForwardedJobs(new AtLeader(search), new AtLeader(withLongTimeout), ids, answers);
  }

  /// Lets the calls to a member fail now, so that they can go to another one.
  public void breakOff(Member member) {
    pool.breakOff(name(member));
  }

  private static String name(Member member) {
    return member.id() + "@" + member.addresses().data();
  }

  private Api api(Member member) {
    Endpoint data = member.addresses().data();
    return pool.get(
        name(member),
        () ->
            new Api(
                data.toString(),
                new ConnectionPool(data.host(), data.port(), contexts.apply(member.id()))));
  }

  @Override
  public void close() {
    pool.close();
  }

  private final class AtLeader implements Dispatch {
    private final Search search;

    AtLeader(Search search) {
      this.search = search;
    }

    @Override
    public <T> T attempt(BooleanSupplier repeatable, Function<Api, T> call) {
      return search.atLeader(master -> outcome(api(master), repeatable, call)).get();
    }

    /// Throws only what the search may try again. A final failure passes through it as a value.
    private static <T> Supplier<T> outcome(
        Api api, BooleanSupplier repeatable, Function<Api, T> call) {
      try {
        T answer = call.apply(api);
        return () -> answer;
      } catch (MillraceException e) {
        if (!Dispatch.mayGoOn(e, repeatable)) {
          return () -> {
            throw e;
          };
        }
        throw e.code() == ErrorCode.NOT_LEADER || e.code() == ErrorCode.UNAVAILABLE
            ? e
            : new MillraceException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
      }
    }

    @Override
    public void close() {
      pool.close();
    }
  }
}
