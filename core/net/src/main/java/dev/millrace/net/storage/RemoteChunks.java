package dev.millrace.net.storage;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.http.client.Answer;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.Link;
import dev.millrace.http.client.Links;
import dev.millrace.http.client.TimeLimit;
import dev.millrace.model.ChunkId;
import dev.millrace.model.Endpoint;
import dev.millrace.model.NodeId;
import dev.millrace.net.ChunkContext;
import dev.millrace.net.ChunkService;
import dev.millrace.wire.ChunkBatch;
import dev.millrace.wire.ChunkInfo;
import dev.millrace.wire.Crc;
import dev.millrace.wire.SealedChunk;
import dev.millrace.wire.access.Access.Operation;
import dev.millrace.wire.access.Grant;
import dev.millrace.wire.message.Failure;
import dev.millrace.wire.volume.RecordShape;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The chunks of a storage node in another process. Only proven answers are believed: any other one
/// is UNAVAILABLE. An interrupt of a virtual thread cancels its call. Thread-safe.
public final class RemoteChunks implements ChunkService, AutoCloseable {
  private static final int FAILURE_BYTES = (int) (16 * ByteUnits.KIB);

  /// A request is sent again at once for three reasons: an idle connection was closed, the token
  /// was refused, the node asks for TLS.
  private static final int MOST_TRIES = 4;

  /// After a rotation of the master key, a node refuses new tokens until it has the next map.
  private static final Duration NEXT_MAP = Duration.ofMillis(200);

  private static final byte[] NOTHING = {};

  private final NodeId node;
  private final Endpoint address;
  private final Grants grants;
  private final Links plain;
  private final Optional<Links> secure;
  private final SecureRandom nonces = new SecureRandom();
  private volatile Links links;

  /// False for a node of an earlier version, which refuses a batch as malformed.
  private volatile boolean takesBatches = true;

  /// @param tls for connections to this node; absent when the caller is not a member
  /// @param alwaysTls whether TLS is used even when the node does not ask for it
  public RemoteChunks(
      NodeId node, Endpoint address, Grants grants, Optional<SSLContext> tls, boolean alwaysTls) {
    this.node = node;
    this.address = address;
    this.grants = grants;
    this.plain = new Links(address.host(), address.port(), Optional.empty());
    this.secure = tls.map(context -> new Links(address.host(), address.port(), context));
    this.links = alwaysTls ? secure.orElseThrow() : plain;
  }

  @Override
  public NodeId node() {
    return node;
  }

  @Override
  public void put(ChunkContext context, SealedChunk chunk) {
    var body = new Body(chunk.recovery().toArray(), List.of(chunk));
    new Request(context, Operation.WRITE, chunk.id(), ChunkHttp.PLAIN + chunk.plainBytes(), body)
        .make(NOTHING);
  }

  @Override
  public void putAll(ChunkContext context, ChunkBatch batch) {
    List<SealedChunk> chunks = batch.chunks();
    if (takesBatches) {
      try {
        var body = new Body(batch.table(), chunks);
        String detail = ChunkHttp.BATCH + chunks.size();
        new Request(context, Operation.WRITE, chunks.getFirst().id(), detail, body).make(NOTHING);
        return;
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.INVALID_ARGUMENT) {
          throw e;
        }
        takesBatches = false;
      }
    }
    putEach(context, chunks);
  }

  /// All at once, so that they still share a sync. Returns when no buffer is in use any more.
  private void putEach(ChunkContext context, List<SealedChunk> chunks) {
    List<Future<?>> puts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      chunks.forEach(chunk -> puts.add(threads.submit(() -> put(context, chunk))));
    }
    for (Future<?> put : puts) {
      if (put.state() != Future.State.SUCCESS) {
        throw put.exceptionNow() instanceof RuntimeException failure
            ? failure
            : new IllegalStateException("bug: a put died", put.exceptionNow());
      }
    }
  }

  /// What a PUT sends: `head`, then the sealed frames of the chunks.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Body(byte[] head, List<SealedChunk> chunks) {
    int length() {
      return head.length + chunks.stream().mapToInt(SealedChunk::sealedBytes).sum();
    }
  }

  @Override
  public int read(ChunkContext context, ChunkId id, int firstFrame, int frameCount, byte[] target) {
    String frames = ChunkHttp.FRAMES + firstFrame + ',' + frameCount;
    return (int) new Request(context, Operation.READ, id, frames, null).make(target).bodyBytes();
  }

  @Override
  public Optional<ChunkInfo> stat(ChunkContext context, ChunkId id) {
    byte[] recovery = new byte[RecordShape.MAX_RECOVERY_BYTES];
    Statement.Told told =
        new Request(context, Operation.READ, id, ChunkHttp.NO_DETAIL, null).make(recovery);
    if (!told.detail().startsWith(ChunkHttp.PLAIN)) {
      return Optional.empty();
    }
    int plainBytes = Integer.parseInt(told.detail().substring(ChunkHttp.PLAIN.length()));
    return Optional.of(
        new ChunkInfo(id, plainBytes, Bytes.copyOf(recovery, 0, (int) told.bodyBytes())));
  }

  @Override
  public Optional<ChunkBatch> readBatch(ChunkContext context, List<ChunkId> ids) {
    String detail =
        ids.stream()
            .map(id -> Text.hex(id.local()))
            .collect(Collectors.joining(",", ChunkHttp.BATCH, ""));
    byte[] body = new byte[ChunkBatch.MOST_BYTES];
    ChunkId first = ids.getFirst();
    try {
      Statement.Told told = new Request(context, Operation.READ, first, detail, null).make(body);
      int count = Integer.parseInt(told.detail().substring(ChunkHttp.BATCH.length()));
      return ChunkBatch.read(
          new ByteArrayInputStream(body), first.volume(), count, told.bodyBytes());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.INVALID_RANGE) {
        throw e;
      }
      return Optional.empty(); // A node of an earlier version gives only single chunks.
    } catch (IOException e) {
      throw new IllegalStateException("bug: a batch is larger than its limit", e);
    }
  }

  @Override
  public void delete(ChunkContext context, ChunkId id) {
    new Request(context, Operation.DELETE, id, ChunkHttp.NO_DETAIL, null).make(NOTHING);
  }

  /// One call, which may be sent several times.
  private final class Request {
    private final long epoch;
    private final Operation operation;
    private final ChunkId id;
    private final String detail;
    private final @Nullable Body body;
    private long deadlineNanos;

    /// Whether the last failure is one that the next try does not meet.
    private boolean again;

    private int refusals;

    Request(
        ChunkContext context, Operation operation, ChunkId id, String detail, @Nullable Body body) {
      context.checkDeadline();
      this.epoch = context.epoch();
      this.deadlineNanos = context.deadlineNanos();
      this.operation = operation;
      this.id = id;
      this.detail = detail;
      this.body = body;
    }

    /// @param target takes the body of the answer
    Statement.Told make(byte[] target) {
      for (int tries = 1; ; tries++) {
        if (refusals > 1) {
          Waits.pause("chunk " + id, NEXT_MAP);
        }
        long before = Clock.system().nanoTime();
        Grant grant = grants.grant(node, operation, id, epoch);
        deadlineNanos +=
            Clock.system().nanoTime() - before; // An election is not this node's fault.
        try {
          return exchange(grant, target, tries == 1);
        } catch (IOException e) {
          if (!again
              || tries == MOST_TRIES
              || left().isZero()
              || Thread.currentThread().isInterrupted()) {
            throw unanswered(e);
          }
        } catch (MillraceException e) {
          // The node stops, or its connections were replaced. This thread itself may go on.
          throw e.code() == ErrorCode.INTERRUPTED ? unanswered(e) : e;
        }
      }
    }

    private Statement.Told exchange(Grant grant, byte[] target, boolean reuse) throws IOException {
      Links pool = links;
      Link idle = reuse ? pool.takeIdle(true) : null;
      again = idle != null;
      Link link = idle != null ? idle : pool.connect(left());
      TimeLimit limit = link.limit(left());
      Answer answer = null;
      try {
        Statement.Asked asked = asked();
        send(link, asked, grant);
        answer = link.receive(asked.method());
        again = false;
        return believe(answer, asked.nonce(), grant, target);
      } finally {
        limit.close();
        if (answer != null && !answer.failed() && answer.keepsConnection() && !limit.passed()) {
          pool.giveBack(link);
        } else {
          pool.discard(link);
        }
      }
    }

    private Statement.Asked asked() {
      String method =
          switch (operation) {
            case READ -> "GET";
            case WRITE -> "PUT";
            case DELETE -> "DELETE";
          };
      int length = body == null ? 0 : body.length();
      int crc = body == null ? 0 : ChunkHttp.crc(body.head(), body.chunks());
      return new Statement.Asked(method, id, detail, length, crc, nonces.nextLong());
    }

    private void send(Link link, Statement.Asked asked, Grant grant) throws IOException {
      Map<String, String> fields =
          Map.of(
              "Content-Length",
              Long.toString(asked.bodyBytes()),
              ChunkHttp.TOKEN,
              Base64.getUrlEncoder().withoutPadding().encodeToString(grant.token().toArray()),
              ChunkHttp.DETAIL,
              detail,
              ChunkHttp.CRC,
              HexFormat.of().toHexDigits(asked.crc()),
              ChunkHttp.NONCE,
              Text.hex(asked.nonce()),
              ChunkHttp.PROOF,
              asked.proof(grant));
      byte[] first = body == null ? NOTHING : body.head();
      link.send(
          new Call(asked.method(), ChunkHttp.PATH + id, fields),
          "Host: millrace\r\n",
          first,
          first.length);
      if (body != null) {
        try {
          for (SealedChunk chunk : body.chunks()) {
            link.sendMore(chunk.buffer(), chunk.sealedBytes());
          }
        } catch (IOException e) {
          // A node that refuses the token closes the connection without taking the body.
          refused();
          throw e;
        }
      }
    }

    private void refused() {
      grants.refused(node, operation, id, epoch);
      refusals++;
      again = true;
    }

    private Statement.Told believe(Answer answer, long nonce, Grant grant, byte[] target)
        throws IOException {
      byte[] bytes = answer.failed() ? new byte[FAILURE_BYTES] : target;
      int length = answer.body().readNBytes(bytes, 0, bytes.length);
      Statement.Told told =
          new Statement.Told(
              answer.status(),
              answer.headers().getOrDefault(ChunkHttp.DETAIL, ChunkHttp.NO_DETAIL),
              length,
              Crc.of(bytes, 0, length),
              nonce);
      boolean proven = told.isProven(grant, answer.headers().getOrDefault(ChunkHttp.PROOF, ""));
      if (!answer.failed()) {
        if (!proven) {
          throw new IOException("its answer is not proven");
        }
        return told;
      }
      MillraceException failure = Failure.read(Arrays.copyOf(bytes, length));
      if (answer.status() == ChunkHttp.UNAUTHORIZED) {
        refused();
      } else if (answer.status() == ChunkHttp.UPGRADE_REQUIRED) {
        links = secure.orElse(plain);
        again = secure.isPresent();
      } else if (proven) {
        throw failure;
      }
      throw new IOException(Text.printable(String.valueOf(failure.getMessage())));
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(0, deadlineNanos - Clock.system().nanoTime()));
    }

    private MillraceException unanswered(Exception cause) {
      String what = "node " + node.brief() + " at " + address;
      if (Thread.currentThread().isInterrupted()) {
        return new MillraceException(
            ErrorCode.INTERRUPTED, what + ": interrupted while waiting for it: try again", cause);
      }
      return left().isZero()
          ? new MillraceException(
              ErrorCode.TIMEOUT, what + ": it did not answer in time: see 'millrace nodes'", cause)
          : new MillraceException(
              ErrorCode.UNAVAILABLE,
              what
                  + ": it does not serve chunks ("
                  + cause.getMessage()
                  + "): see 'millrace nodes'",
              cause);
    }
  }

  /// Ends all connections. Calls that are under way fail.
  @Override
  public void close() {
    plain.close();
    secure.ifPresent(Links::close);
  }
}
