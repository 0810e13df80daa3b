package dev.millrace.volunteers;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Priority;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.volunteers.packet.Packet;
import dev.millrace.volunteers.packet.PacketChannel;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// The gateway's side of the tasks that are running on one volunteer, a PC that lends CPU time
/// without joining the cluster. It sends each task to the volunteer, serves the volunteer's reads
/// from the task's piece (its share of the job's input), and writes the output that comes back.
///
/// Each task is served by its own thread on the gateway, and only that thread may use the task's
/// input and output. Thread-safe.
final class RemoteTasks {
  /// How often a waiting task checks whether it was cancelled.
  private static final long CHECK_MILLIS = 100;

  /// How often a running task checks again that its input buckets still allow volunteers.
  private static final long PERMISSION_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A task fails if the volunteer sends nothing about it for this long.
  static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final long MAX_TASK_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final int MAX_COUNTERS = 64;
  private static final int MESSAGE_CHARS = 200;

  private final String volunteer;
  private final PacketChannel channel;
  private final JobGrants grants;
  private final Clock clock;

  /// Numbers the tasks that are sent to this volunteer. A packet identifies its task by this
  /// *attempt* number.
  private final AtomicLong attempts = new AtomicLong();

  /// The packets that each running task has yet to handle, by attempt number.
  private final Map<Long, BlockingQueue<Packet.OfTask>> inboxes = new ConcurrentHashMap<>();

  RemoteTasks(String volunteer, PacketChannel channel, JobGrants grants, Clock clock) {
    this.volunteer = volunteer;
    this.channel = channel;
    this.grants = grants;
    this.clock = clock;
  }

  /// How many tasks have begun.
  long startedCount() {
    return attempts.get();
  }

  boolean isEmpty() {
    return inboxes.isEmpty();
  }

  /// Delivers a packet to its task. A packet for a task that has ended is dropped.
  ///
  /// @return false if the task's inbox is full, because the volunteer has sent more unanswered
  ///   requests than the protocol allows (`Packet.CREDIT`)
  boolean deliver(Packet.OfTask packet) {
    BlockingQueue<Packet.OfTask> inbox = inboxes.get(packet.attempt());
    return inbox == null || inbox.offer(packet);
  }

  /// Has the volunteer compute a piece, and returns the state that the job's combining step needs
  /// from it. See [dev.millrace.program.Call#run].
  ///
  /// @param library the fingerprint of this node's compression library, if the task uses one
  Bytes run(
      String program,
      List<String> arguments,
      Optional<String> library,
      PieceInput input,
      OutputStream output,
      TaskContext context)
      throws IOException {
    Priority priority = grants.requireVolunteersAllowed(context.job());
    long attempt = attempts.incrementAndGet();
    var task = new Served(input, output, context);
    List<Packet.Part> parts =
        input.segments().stream()
            .map(it -> new Packet.Part(it.input(), it.label(), it.offset(), it.lengthBytes()))
            .toList();
    inboxes.put(attempt, task.inbox);
    boolean finished = false;
    try {
      task.send(
          new Packet.Task(
              attempt,
              context.job(),
              context.task(),
              priority,
              program,
              arguments,
              context.inputCount(),
              parts,
              library));
      Bytes state = task.serve();
      finished = true;
      return state;
    } finally {
      inboxes.remove(attempt);
      if (!finished) {
        channel.send(new Packet.Cancel(attempt));
      }
    }
  }

  private MillraceException failure(String why) {
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        "volunteer '" + volunteer + "': " + why + ": another worker gets the piece");
  }

  /// One task in progress. Its thread takes the volunteer's requests from `inbox` and answers them,
  /// until the result or a failure arrives.
  private final class Served {
    /// Holds the maximum number of unanswered requests, plus the final result.
    private final BlockingQueue<Packet.OfTask> inbox = new ArrayBlockingQueue<>(Packet.CREDIT + 1);

    private final PieceInput input;
    private final OutputStream output;
    private final TaskContext context;
    private final long beganNanos = clock.nanoTime();
    private long lastPacketNanos = beganNanos;
    private long lastPermissionCheckNanos = beganNanos;

    /// This field and the next two say which bytes of the input are in the context's buffer. The
    /// segment index is -1 before the first read.
    private int bufferedSegment = -1;

    private long bufferedPosition;
    private int bufferedBytes;

    Served(PieceInput input, OutputStream output, TaskContext context) {
      this.input = input;
      this.output = output;
      this.context = context;
    }

    Bytes serve() throws IOException {
      while (true) {
        switch (next()) {
          case Packet.Read read -> send(new Packet.Data(read.attempt(), read(read)));
          case Packet.Output part -> write(part);
          case Packet.Result result when result.counters().size() <= MAX_COUNTERS -> {
            result.counters().forEach(context::addToCounter);
            return Bytes.copyOf(result.state());
          }
          case Packet.Result _ -> throw failure("its result has too many counters");
          case Packet.Failed failed ->
              throw failure("it failed (" + Text.printable(failed.message(), MESSAGE_CHARS) + ")");
          // Only the gateway may send these packets.
          case Packet.Data _, Packet.Written _, Packet.Cancel _ ->
              throw failure("it sent a packet of the gateway");
        }
      }
    }

    private Packet.OfTask next() {
      while (true) {
        requireMayContinue();
        try {
          Packet.OfTask packet = inbox.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
          if (packet != null) {
            lastPacketNanos = clock.nanoTime();
            return packet;
          }
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw failure("the gateway was interrupted");
        }
      }
    }

    /// Fails if the task was cancelled, has timed out, or may no longer run on a volunteer.
    private void requireMayContinue() {
      context.check();
      long now = clock.nanoTime();
      if (now - lastPacketNanos >= MAX_SILENCE_NANOS || now - beganNanos >= MAX_TASK_NANOS) {
        throw failure("it takes too long");
      }
      if (now - lastPermissionCheckNanos >= PERMISSION_CHECK_NANOS) {
        grants.requireVolunteersAllowed(context.job());
        lastPermissionCheckNanos = now;
      }
    }

    /// Sends a packet, after waiting until the connection's flow control has space for it.
    void send(Packet packet) {
      do {
        requireMayContinue();
      } while (!channel.awaitWindowSpace(CHECK_MILLIS));
      channel.send(packet);
    }

    /// Reads the bytes that the volunteer asks for, after checking that they are within its piece.
    private byte[] read(Packet.Read request) {
      List<Segment> segments = input.segments();
      int index = request.segment();
      if (index < 0
          || index >= segments.size()
          || request.length() <= 0
          || request.length() > Packet.DATA_BYTES
          || request.position() < 0
          || request.position() > segments.get(index).lengthBytes() - request.length()) {
        throw failure("it asked for bytes outside its piece, or for too many");
      }
      byte[] buffer = context.buffer();
      byte[] data = new byte[request.length()];
      for (int done = 0; done < data.length; ) {
        long position = request.position() + done;
        // Refill the buffer if it doesn't contain this position.
        if (index != bufferedSegment
            || position < bufferedPosition
            || position >= bufferedPosition + bufferedBytes) {
          bufferedBytes = input.read(segments.get(index), position, buffer, 0, buffer.length);
          bufferedSegment = index;
          bufferedPosition = position;
          Check.that(bufferedBytes > 0, "segment %d ends at %d", index, position);
        }
        int from = (int) (position - bufferedPosition);
        int count = Math.min(data.length - done, bufferedBytes - from);
        System.arraycopy(buffer, from, data, done, count);
        done += count;
      }
      return data;
    }

    /// Writes output from the volunteer and acknowledges it. A part with a file name starts a new
    /// output file.
    private void write(Packet.Output part) throws IOException {
      part.file().ifPresent(context::beginFile);
      if (part.data().length > 0) {
        output.write(part.data());
      }
      send(new Packet.Written(part.attempt()));
    }
  }
}
