/// The leader's key service for balancers and workers, which don't have the master keys.
///
/// Start with `JobKeyServer`. The primary balancer requests a task's keys, which are encrypted for
/// the chosen worker. The worker then presents its permit to fetch inputs, store logs and discard
/// chunks. Workers aren't trusted: `ChunkAudit` checks that the chunks they name were written for
/// their own job.
@NullMarked
package dev.millrace.content.keys;

import org.jspecify.annotations.NullMarked;
