/// Reserves memory and cores for commands, across all of a user's worker processes on a machine.
///
/// Start with `MachineReservations`. A task writes its claim as an empty file (`ClaimFile`) in a
/// shared `ClaimFolder`, checks it against the other claims, and waits with a `ClaimWatcher` if it
/// doesn't fit. There is no lock, so a process that is killed or suspended can't block the others.
@NullMarked
package dev.millrace.worker.reserve;

import org.jspecify.annotations.NullMarked;
