package dev.millrace.volunteers.pc;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.model.JobId;
import dev.millrace.program.Call;
import dev.millrace.program.Instructions;
import dev.millrace.program.TaskContext;
import dev.millrace.volunteers.packet.Packet;
import dev.millrace.volunteers.packet.PacketChannel;
import dev.millrace.worker.slice.SliceGate;
import dev.millrace.worker.slice.SlotHandle;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one task on a volunteer's PC, which lends its CPU time to a cluster. The task reads its
/// input from the gateway (the cluster node that the PC is connected to), and sends the output
/// back. Tasks take turns on the PC's CPU slots, as on any worker. Other threads may call only
/// [#deliver] and [#cancel].
final class VolunteerTask implements TaskContext {
  private static final Duration THROTTLE_PAUSE = Duration.ofMillis(20);

  /// How often a task that is waiting for the gateway checks whether it has been cancelled.
  private static final long CHECK_MILLIS = 100;

  private static final int MESSAGE_CHARS = 500;

  /// The dependencies that all tasks on a PC share.
  ///
  /// @param instructions the programs that this PC can run
  /// @param gate shares the CPU slots among the tasks by time slicing
  /// @param cpuLimitReached tests whether tasks must wait to stay within the CPU limit
  record Parts(Instructions instructions, SliceGate gate, BooleanSupplier cpuLimitReached) {}

  /// The gateway's description of the task: its job, program, arguments and input.
  private final Packet.Task order;

  private final PacketChannel channel;
  private final Parts parts;

  /// This task's claim to a CPU slot. `enter` waits for a slot, and `leave` gives it back.
  private final SlotHandle handle;

  private final BlockingQueue<Packet.OfTask> responses = new ArrayBlockingQueue<>(Packet.CREDIT);
  private final Map<String, Long> counters = new HashMap<>();
  private final Map<Class<?>, AutoCloseable> taskResources = new HashMap<>();
  private final byte[] buffer = new byte[(int) ByteUnits.MIB];
  private final RemoteStreams streams;
  private volatile boolean cancelled;

  VolunteerTask(Packet.Task order, PacketChannel channel, Parts parts) {
    this.order = order;
    this.channel = channel;
    this.parts = parts;
    this.handle = parts.gate().handle(order.job(), order.priority());
    this.streams = new RemoteStreams(order, this);
  }

  String program() {
    return order.program();
  }

  /// Accepts the gateway's response to a request. At most `Packet.CREDIT` requests are ever
  /// unanswered, so a full queue means that the gateway broke the protocol, and cancels the task.
  void deliver(Packet.OfTask response) {
    if (!responses.offer(response)) {
      cancel();
    }
  }

  void cancel() {
    cancelled = true;
    handle.abandon();
  }

  /// Runs the program on the task's part of the input, and reports the result or the failure to the
  /// gateway.
  void run() {
    handle.enter();
    try {
      check();
      Call call = parts.instructions().find(order.program()).parse(order.arguments());
      if (order.library().isPresent() && !order.library().equals(call.libraryFingerprint())) {
        // With a different compression library, even a correct result would differ from the
        // cluster's, and the mismatch would get this volunteer suspended.
        throw new MillraceException(
            ErrorCode.UNSUPPORTED,
            "task: this PC's compression library differs from the cluster's: other workers will compute it");
      }
      // The state is what the job needs from this task in order to combine all tasks' outputs.
      Bytes state = call.run(streams.input(call.split()), streams.output(), this);
      streams.flushOutput();
      channel.send(new Packet.Result(order.attempt(), state.toArray(), counters));
    } catch (IOException | RuntimeException | Error e) {
      channel.send(
          new Packet.Failed(
              order.attempt(), Text.printable(String.valueOf(e.getMessage()), MESSAGE_CHARS)));
    } finally {
      handle.leave();
      taskResources.values().forEach(VolunteerTask::close);
    }
  }

  private static void close(AutoCloseable tool) {
    try {
      tool.close();
    } catch (Exception e) {
      throw new IllegalStateException("bug: " + tool.getClass() + " can't be closed", e);
    }
  }

  /// Sends a request that expects a response. If the channel has too many unacknowledged packets
  /// (its window is full), this waits, and lets another task use the CPU slot meanwhile.
  void request(Packet.OfTask request) {
    while (!channel.awaitWindowSpace(/* millis= */ 0)) {
      withoutSlot(() -> channel.awaitWindowSpace(CHECK_MILLIS));
      check();
    }
    channel.send(request);
  }

  /// Waits for the response to the oldest request.
  Packet.OfTask nextResponse() {
    AtomicReference<Packet.@Nullable OfTask> response = new AtomicReference<>(responses.poll());
    while (response.get() == null) {
      withoutSlot(() ->
          Waits.uninterrupted(
              () -> response.set(responses.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS))));
      check();
    }
    return Objects.requireNonNull(response.get());
  }

  /// Lets another task have its turn if one is due, waits while the PC is at its CPU limit, and
  /// throws CANCELLED if the task has been cancelled.
  @Override
  public void check() {
    handle.yieldIfDue();
    while (!cancelled && parts.cpuLimitReached().getAsBoolean()) {
      Waits.pause("task", THROTTLE_PAUSE);
      handle.yieldIfDue();
    }
    if (cancelled) {
      throw new MillraceException(ErrorCode.CANCELLED, "task: it was handed back: nothing is lost");
    }
  }

  @Override
  public void withoutSlot(Runnable wait) {
    handle.runWithoutSlot(wait);
  }

  @Override
  public void beginFile(String name) {
    streams.beginFile(name);
  }

  @Override
  public JobId job() {
    return order.job();
  }

  @Override
  public int task() {
    return order.task();
  }

  @Override
  public int inputCount() {
    return order.inputs();
  }

  /// The factor by which the job's resource limits are multiplied. They are never raised here.
  @Override
  public int limitFactor() {
    return 1;
  }

  /// Discards the log, because a volunteer's log couldn't be verified.
  @Override
  public void log(byte[] source, int offset, int length) {}

  @Override
  public void addToCounter(String counter, long amount) {
    counters.merge(counter, amount, Long::sum);
  }

  @Override
  public <T extends AutoCloseable> T cached(Class<T> type, Supplier<T> make) {
    return type.cast(taskResources.computeIfAbsent(type, _ -> make.get()));
  }

  @Override
  public byte[] buffer() {
    return buffer;
  }
}
