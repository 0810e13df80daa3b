/// Runs tasks in this process: it reads their pieces, runs their programs, and stores their output.
///
/// Start with `LocalWorker`, which receives task orders from the balancer and runs each as a
/// `LocalAttempt`. An attempt waits for a slot, reads its piece through `StoredPieceInput`, and
/// writes to a `TaskOutput`. It leaves its slot before waiting for disks, and reports a result only
/// once the output is durable. `Attempts` keeps that result until the balancer releases it, so that
/// a new balancer can adopt it.
@NullMarked
package dev.millrace.worker;

import org.jspecify.annotations.NullMarked;
