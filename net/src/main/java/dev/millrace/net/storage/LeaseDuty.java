package dev.millrace.net.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shortfall;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.net.Registration;
import dev.millrace.net.Term;
import dev.millrace.net.VolumeLease;
import dev.millrace.net.VolumeLeases;
import dev.millrace.net.peer.Procedures;
import dev.millrace.wire.access.Access;
import dev.millrace.wire.access.ChunkUse;
import dev.millrace.wire.access.Grant;
import dev.millrace.wire.access.TransferCalls;
import dev.millrace.wire.access.TransferCalls.LeaseAnswer;
import dev.millrace.wire.peer.Service;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Gives out leases of volumes, tokens for chunks and the keys that check them, for one term of the
/// leading master. Thread-safe.
///
/// Every member may read sealed chunks: repair needs that. Only those who get leases may write and
/// delete them. Each lineage has its own keys, so the tokens of masters that were replaced by a
/// restore open nothing.
public final class LeaseDuty implements Registration {
  /// How long callers wait for this duty. It covers an election.
  static final Duration PATIENCE = Duration.ofSeconds(14);

  private final Term term;
  private final long lineage;
  private final VolumeLeases leases;
  private final Procedures procedures;
  private final TokenMint mint;
  private final Clock clock;
  private final List<Registration> served;

  /// @param secret 32 random bytes that all masters know, and no other node
  public LeaseDuty(
      Term term, VolumeLeases leases, Bytes secret, Procedures procedures, Clock clock) {
    this.term = term;
    this.lineage = term.lineage();
    this.leases = leases;
    this.clock = clock;
    this.procedures = procedures;
    this.mint =
        new TokenMint(Hmac.derive(secret, ("lineage " + lineage).getBytes(US_ASCII)), clock);
    this.served =
        List.of(
            procedures.serve(TransferCalls.GRANTS, this::grants),
            procedures.serve(TransferCalls.KEY, this::key),
            procedures.serve(TransferCalls.LEASE, (_, request) -> lease(request)),
            procedures.serve(TransferCalls.WRITE_FAILED, (_, failure) -> report(failure)),
            procedures.serve(
                TransferCalls.SHORTFALL,
                (_, asked) -> leases.shortfall(asked.policy(), asked.volumes())),
            procedures.serve(TransferCalls.DEFAULT_POLICY, (_, _) -> leases.defaultPolicy()));
  }

  private List<Grant> grants(NodeId caller, List<ChunkUse> uses) {
    if (uses.stream().anyMatch(use -> use.access().operation() != Access.Operation.READ)) {
      procedures.admit(caller, Service.Port.DATA, TransferCalls.LEASE.path());
    }
    return uses.stream()
        .map(use -> mint.grant(use.node(), use.access(), caller, Grants.LIFE))
        .toList();
  }

  private Bytes key(NodeId caller, TransferCalls.KeyName name) {
    long hoursAway = Math.abs((long) name.number() - TokenMint.keyNumber(clock.currentMillis()));
    if (name.lineage() != lineage || hoursAway > 1) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "key for tokens: not of this time or lineage: wait for the next cluster map");
    }
    return mint.key(caller, name.number()).value();
  }

  private LeaseAnswer lease(TransferCalls.LeaseRequest request) {
    try {
      VolumeLease lease = leases.open(request.policy(), request.avoid());
      return new LeaseAnswer(
          Optional.of(lease.volume()),
          Duration.ofNanos(lease.untilNanos() - clock.nanoTime()),
          lease.shortfall().map(Shortfall::target).orElse(lease.volume().members().size()),
          lease.shortfall().map(Shortfall::reason).orElse(""),
          term.appliedMillis());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
      // As a failure, this would send the caller to look for another leader.
      return new LeaseAnswer(Optional.empty(), Duration.ZERO, 0, String.valueOf(e.getMessage()), 0);
    }
  }

  private Done report(TransferCalls.WriteFailure failure) {
    leases.report(
        new VolumeLease(failure.volume(), clock.nanoTime()), failure.member(), failure.reason());
    return Done.DONE;
  }

  @Override
  public void close() {
    served.forEach(Registration::close);
  }
}
