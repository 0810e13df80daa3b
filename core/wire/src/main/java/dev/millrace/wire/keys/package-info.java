/// The keys that a worker receives for a task, and the calls through which it accesses its job's
/// data.
///
/// Start with `KeyCalls`. Balancers (job schedulers) and workers don't hold the master keys, so the
/// balancer asks the leader for a task's `TaskKeys`, encrypted for the worker's node, and passes
/// them on with the task. The keys include a permit, which the worker presents when it requests
/// inputs, stores a log or discards chunks.
@NullMarked
package dev.millrace.wire.keys;

import org.jspecify.annotations.NullMarked;
