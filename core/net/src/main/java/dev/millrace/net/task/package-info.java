/// Carries tasks from the primary balancer (job scheduler) to a cluster's workers, and their
/// reports back.
///
/// Start with `RemoteWorkers` on the balancer's side, and `WorkerHost` on the side of a *host*,
/// which is a node with workers. A call on a `RemoteWorker` becomes a *directive*, such as "start
/// this task", which `BalancerSession` numbers and `HostConnection` sends in a batch. The host
/// executes it, and returns *events*, such as "this task has finished", in its responses to batches
/// and polls. `RemoteHost` turns those events into reports for the balancer. Each directive and
/// event must be applied once and in order, and a result's chunks must be verified before the
/// balancer sees it.
@NullMarked
package dev.millrace.net.task;

import org.jspecify.annotations.NullMarked;
