package dev.millrace.net.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadBarrier;
import dev.millrace.base.ReadScope;
import dev.millrace.model.NodeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.CachedBuckets;
import dev.millrace.net.Catalog;
import dev.millrace.net.CatalogMaster;
import dev.millrace.net.ClusterView;
import dev.millrace.net.CommandSender;
import dev.millrace.net.Registration;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.wire.catalog.CallCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.peer.Service;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The catalog of a cluster, for any node that may use it. Each call goes to the leading master,
/// and to the next one when the leader changes. A node whose master follows answers its own
/// queries. Thread-safe.
public final class RemoteCatalog implements Catalog {
  /// Requests and answers have the form of [CallCodec].
  private static final Codec<byte[]> RAW = new Codec<>(bytes -> bytes, bytes -> bytes);

  private static final Procedure<byte[], byte[]> CALL =
      new Procedure<>(Service.CATALOG, "call", RAW, RAW);

  private static final Procedure<byte[], byte[]> BALANCER_CALL =
      new Procedure<>(Service.BALANCERS, "catalog", RAW, RAW);

  /// The time limit for a query with all its attempts, and for one attempt of a command at its
  /// master. A command line that started a moment before has its failure within 15 s.
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  private final ClusterView view;
  private final Peers peers;
  private final Procedure<byte[], byte[]> procedure;
  private final CallBatches puts;
  private final Masters masters;
  private final CommandSender sender;
  private final AtomicLong commandsServed = new AtomicLong();

  /// The replica that answered the latest query, or 0 if it is unknown.
  @GuardedBy("this")
  private long lastReplica;

  private volatile @Nullable CatalogMaster own;

  public RemoteCatalog(ClusterView view, Peers peers, IdSource ids) {
    this(view, peers, ids, CALL);
  }

  private RemoteCatalog(
      ClusterView view, Peers peers, IdSource ids, Procedure<byte[], byte[]> procedure) {
    this.procedure = procedure;
    this.view = view;
    this.peers = peers;
    this.puts = new CallBatches(peers, procedure);
    this.masters = new Masters();
    this.sender = new CommandSender(masters, Clock.system(), ids);
  }

  /// The catalog for a balancer. Whatever jobs do not need is ACCESS_DENIED.
  public static RemoteCatalog ofBalancer(ClusterView view, Peers peers, IdSource ids) {
    return new RemoteCatalog(view, peers, ids, BALANCER_CALL);
  }

  /// Offers this node's master to the other nodes. Calls of this node reach it without bytes.
  public Registration serve(CatalogMaster master, Procedures procedures) {
    own = master;
    return Registration.of(
        () -> own = null,
        procedures.serve(CALL, (_, call) -> answer(master, call, _ -> {})),
        puts.serve(procedures, call -> answer(master, call, _ -> {})),
        procedures.serve(BALANCER_CALL, (_, call) -> answer(master, call, BalancerRights::check)));
  }

  /// Only a refusal by the catalog's rules is an answer. Any other failure is that of the call.
  private byte[] answer(CatalogMaster master, byte[] bytes, Consumer<CallCodec.Call> rights) {
    ReadBarrier barrier = new ReadBarrier();
    CallCodec.Call call = CallCodec.readCall(bytes, barrier);
    try {
      rights.accept(call);
      return switch (call) {
        case CallCodec.Call.Execution(CommandId id, CatalogCommand<?> command) ->
            execution(master, id, command);
        case CallCodec.Call.Question(CatalogQuery<?> query) -> question(master, query, barrier);
      };
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER) {
        throw e;
      }
      return CallCodec.answer(e, barrier);
    }
  }

  private <R> byte[] execution(CatalogMaster master, CommandId id, CatalogCommand<R> command) {
    return CallCodec.answer(command, executeHere(master, id, command, TIMEOUT));
  }

  private <R> R executeHere(
      CatalogMaster master, CommandId id, CatalogCommand<R> command, Duration atMost) {
    try {
      return master.execute(id, command, atMost);
    } finally {
      commandsServed.incrementAndGet();
    }
  }

  /// How many commands were passed to this node's master, whatever became of them.
  public long commandsServed() {
    return commandsServed.get();
  }

  private static <R> byte[] question(
      CatalogMaster master, CatalogQuery<R> query, ReadBarrier barrier) {
    return CallCodec.answer(query, master.query(query, barrier), barrier);
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    DutyRun.progressed();
    R result = sender.execute(command);
    if (command instanceof CatalogCommand.DeleteBucket
        || command instanceof CatalogCommand.SetBucketPolicy) {
      CachedBuckets.awaitExpiry();
    }
    return result;
  }

  @Override
  @SuppressWarnings("unchecked") // each case gives what its query's type says
  public <R> R query(CatalogQuery<R> query) {
    DutyRun.progressed();
    try {
      return ReadScope.query(barrier -> query(query, barrier));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      // While a master does not know general records, none can have been written.
      return (R)
          switch (query) {
            case CatalogQuery.GetRecord _ -> Optional.empty();
            case CatalogQuery.ListRecords _ -> new Page<>(List.of(), true);
            default -> throw e;
          };
    }
  }

  private <R> R query(CatalogQuery<R> query, ReadBarrier barrier) {
    try {
      return Optional.ofNullable(own)
          .flatMap(master -> master.queryAsFollower(query, barrier))
          .orElseGet(() -> masters.query(query, barrier));
    } finally {
      noteAnswerFrom(barrier.point().map(ReadBarrier.Point::replica).orElse(0L));
    }
  }

  /// An answer may be passed on to a thread whose barrier is at another replica, which may lag.
  private synchronized void noteAnswerFrom(long replica) {
    if (replica != lastReplica) {
      lastReplica = replica;
      ReadScope.expireAll();
    }
  }

  @Override
  public void close() {
    sender.close();
  }

  /// All masters as one.
  private final class Masters implements CatalogMaster {
    private final LeaderSearch forCommands = new LeaderSearch(view);

    /// Followers answer queries too, so an answer does not show who leads.
    private final LeaderSearch forQueries = new LeaderSearch(view);

    @Override
    public <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost) {
      return forCommands.call(
          atMost,
          (master, within) -> {
            CatalogMaster here = here(master);
            return here != null
                ? executeHere(here, id, command, within)
                : CallCodec.readAnswer(
                    command,
                    send(
                        master,
                        CallCodec.call(id, command),
                        within,
                        CommandSender.isUpload(command)));
          });
    }

    @Override
    public <R> R query(CatalogQuery<R> query) {
      return query(query, new ReadBarrier());
    }

    @Override
    public <R> R query(CatalogQuery<R> query, ReadBarrier barrier) {
      try {
        return forQueries.call(
            TIMEOUT,
            (master, within) -> {
              CatalogMaster here = here(master);
              return here != null
                  ? here.query(query, barrier)
                  : CallCodec.readAnswer(
                      query, send(master, CallCodec.call(query, barrier), within, false), barrier);
            });
      } catch (MillraceException e) {
        // A query changes nothing, so nothing is in doubt.
        throw e.code() == ErrorCode.TIMEOUT ? as(ErrorCode.UNAVAILABLE, e) : e;
      }
    }

    private @Nullable CatalogMaster here(NodeId master) {
      return master.equals(view.self()) ? own : null;
    }

    private byte[] send(NodeId master, byte[] call, Duration within, boolean batched) {
      try {
        return batched
            ? puts.call(master, call, within)
            : peers.call(master, procedure, call, within);
      } catch (MillraceException e) {
        // No format is in force that a master does not know. So no other master has executed it.
        if (e.code() == ErrorCode.HOME_VERSION) {
          throw new MillraceException(
              ErrorCode.UNSUPPORTED,
              "catalog: master %s runs an older version, which does not support this call: upgrade all nodes, then run 'millrace upgrade finish'"
                  .formatted(master.brief()),
              e);
        }
        // A master with an old map may refuse the caller. That is not the command's outcome, and
        // the refused request may have been the repetition of one that was executed.
        throw e.code().kind() == ErrorCode.Kind.USER ? as(ErrorCode.TIMEOUT, e) : e;
      }
    }

    private static MillraceException as(ErrorCode code, MillraceException why) {
      return new MillraceException(code, String.valueOf(why.getMessage()), why);
    }

    @Override
    public Optional<NodeId> leader() {
      return view.map().leader();
    }

    @Override
    public void close() {}
  }
}
