/// Runs tasks in this process: it reads each task's *piece* (its share of the job's input), runs
/// the program, and stores the output.
///
/// Start with `LocalWorker`, which receives task orders from the balancer (job scheduler) and runs
/// each as a `LocalAttempt`. An attempt waits for a *slot*, which is the worker's capacity to run
/// one task. It then reads its piece through `StoredPieceInput`, and writes to a `TaskOutput`. It
/// leaves its slot before waiting for disks, and reports a result only once the output is durable.
/// `Attempts` keeps that result until the balancer releases it, so that a new balancer can adopt
/// it.
@NullMarked
package dev.millrace.worker;

import org.jspecify.annotations.NullMarked;
