package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.model.cluster.Role;
import dev.millrace.net.Registration;
import dev.millrace.net.duty.Duties;
import dev.millrace.net.task.WorkerHost;
import dev.millrace.worker.LocalWorker;
import dev.millrace.worker.ProxyWorkers;
import dev.millrace.worker.data.TaskData;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Hosts the workers (task runners) of a cluster node. Every node responds to the primary balancer
/// (the active job scheduler), but only a node with the `worker` role offers its own task slots.
/// The node's thread calls [#step] and [#close].
final class WorkerRole implements AutoCloseable {
  private final JobRuntime runtime;
  private final Duties duties;
  private final TaskData.Source data;
  private final WorkerHost host;
  private @Nullable Registration localWorkerRegistration;

  WorkerRole(NodeContext context, NodeNetwork network, JobRuntime runtime, TaskData.Source data) {
    this.runtime = runtime;
    this.data = data;
    this.duties = context.duties();
    this.host = new WorkerHost(context.home().node(), network.procedures(), context.random());
  }

  /// Starts the local worker if the node has the worker role and the worker isn't running yet. The
  /// worker is never stopped here, because no command removes that role.
  void step(Set<Role> roles) {
    if (localWorkerRegistration == null && roles.contains(Role.WORKER)) {
      LocalWorker worker = runtime.worker(data);
      runtime.advertise(worker, duties);
      localWorkerRegistration = Registration.of(worker::close, host.add(worker));
    }
  }

  /// Returns a host for the external workers that connect to this node, such as volunteers.
  ProxyWorkers proxyWorkers(Clock clock) {
    return new ProxyWorkers(runtime.programs(), data, host::add, clock);
  }

  /// Returns the number of tasks in progress. May be called from any thread.
  int runningTaskCount() {
    return host.status().size();
  }

  @Override
  public void close() {
    Optional.ofNullable(localWorkerRegistration).ifPresent(Registration::close);
    host.close();
  }
}
