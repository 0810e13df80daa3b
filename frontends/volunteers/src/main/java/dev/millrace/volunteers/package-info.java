/// The gateway's side of volunteer computing, in which PCs outside the cluster contribute CPU time
/// to jobs. The gateway acts as a worker on each volunteer's behalf, and passes it only the pieces
/// of input that it may see.
///
/// Start with `VolunteerEndpoint`, which authenticates a connection and creates a
/// `VolunteerSession`. The session registers a worker with the balancer (the job scheduler). When a
/// task arrives, `RemoteInstruction` passes it to `RemoteTasks`, which checks `JobGrants`, sends
/// the task to the volunteer, and serves its reads and writes.
@NullMarked
package dev.millrace.volunteers;

import org.jspecify.annotations.NullMarked;
