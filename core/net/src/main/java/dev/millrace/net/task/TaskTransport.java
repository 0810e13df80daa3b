package dev.millrace.net.task;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.WorkerOffer;
import dev.millrace.net.ClusterView;
import dev.millrace.net.messenger.Messenger;
import dev.millrace.net.peer.Peers;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.catalog.CallCodec;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.peer.Procedure;
import dev.millrace.wire.task.Encoding;
import dev.millrace.wire.task.TaskEnvelope;
import dev.millrace.wire.task.WorkerCalls;
import dev.millrace.wire.task.WorkerRequest;
import dev.millrace.wire.task.WorkerStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Carries the requests of a balancer (job scheduler) to hosts, which are the nodes with workers.
/// Requests normally go to a host's ZeroMQ control port. They use its HTTP data port if the request
/// or its response is too large, or while the control port isn't connected. Thread-safe.
public final class TaskTransport {
  /// The timeout for a body that is too large for the control port.
  private static final Duration LARGE_BODY_TIMEOUT = Duration.ofSeconds(15);

  /// The timeout for questions about a program. It is long because the first question may make the
  /// worker test its sandbox.
  private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(60);

  /// The timeout for listing running tasks. An unresponsive worker delays the other workers' logs
  /// by this much.
  private static final Duration RUNNING_TASKS_TIMEOUT = Duration.ofSeconds(2);

  private final ClusterView view;
  private final Peers peers;
  private final Supplier<Messenger> messenger;
  private final Consumer<List<Member>> connections;

  /// @param connections receives the members to which the messenger should stay connected
  public TaskTransport(
      ClusterView view,
      Peers peers,
      Supplier<Messenger> messenger,
      Consumer<List<Member>> connections) {
    this.view = view;
    this.peers = peers;
    this.messenger = messenger;
    this.connections = connections;
  }

  void keepConnected(List<Member> hosts) {
    connections.accept(hosts);
  }

  /// Sends a request once, and waits for the response.
  ///
  /// @throws MillraceException as for [Peers]; INVALID_ARGUMENT if the request can never be
  ///   accepted; BAD_INPUT if the response is malformed
  WorkerStatus exchange(Member host, WorkerRequest request, Duration timeout) {
    Bytes body = TaskEnvelope.body(request, Encoding.PROTOBUF);
    if (body.length() > Message.BODY_BYTES) {
      return overDataPort(host, body, LARGE_BODY_TIMEOUT);
    }
    if (host.id().equals(view.self())) {
      return overDataPort(host, body, timeout); // A call to this node uses no socket.
    }
    Message response;
    try {
      Identity peer = Identity.of(view.map().cluster(), host);
      response =
          messenger.get().call(peer, new Message(TaskEnvelope.header(request), body), timeout);
    } catch (MillraceException e) {
      // The response didn't fit into a control message. It is ready, so ask for it again without a
      // wait. The host doesn't execute a resent batch twice.
      if (e.code() == ErrorCode.TOO_LARGE) {
        return overDataPort(
            host, TaskEnvelope.body(request.withoutWait(), Encoding.PROTOBUF), LARGE_BODY_TIMEOUT);
      }
      if (e.code() == ErrorCode.UNAVAILABLE) {
        return overDataPort(host, body, timeout);
      }
      throw e;
    }
    return read(() -> TaskEnvelope.status(response, request));
  }

  private WorkerStatus overDataPort(Member host, Bytes body, Duration timeout) {
    if (body.length() > CallCodec.CALL_BYTES) {
      throw MillraceException.invalid(
          "task: its description has %s bytes, more than %s: run the job on fewer or smaller files"
              .formatted(body.length(), CallCodec.CALL_BYTES));
    }
    Bytes response = peers.call(host.id(), WorkerCalls.EXCHANGE, body, timeout);
    return read(() -> TaskEnvelope.status(response));
  }

  private static WorkerStatus read(Supplier<WorkerStatus> reader) {
    try {
      return reader.get();
    } catch (MillraceException e) {
      throw new MillraceException(ErrorCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    }
  }

  /// Asks one worker about a program. Fails as the calls of [Peers] do.
  <Q, A> A ask(WorkerOffer worker, Procedure<WorkerCalls.Addressed<Q>, A> procedure, Q question) {
    return peers.call(
        worker.host(),
        procedure,
        new WorkerCalls.Addressed<>(worker.node(), question),
        QUESTION_TIMEOUT);
  }

  /// Asks one worker for its running tasks. Fails as the calls of [Peers] do.
  List<RunningTask> running(WorkerOffer worker, WorkerCalls.TasksRequest request) {
    return peers.call(
        worker.host(),
        WorkerCalls.RUNNING,
        new WorkerCalls.Addressed<>(worker.node(), request),
        RUNNING_TASKS_TIMEOUT);
  }
}
