/// The program that runs on a volunteer's PC.
///
/// Start with `Volunteer`, which applies the owner's limits and keeps a `GatewayConnection` open.
/// Each task that arrives runs as a `VolunteerTask`, and exchanges its input and output with the
/// gateway through `RemoteStreams`. `PausePolicy` decides when to hand tasks back, and
/// `CpuThrottle` limits CPU use if there is no cgroup.
@NullMarked
package dev.millrace.volunteers.pc;

import org.jspecify.annotations.NullMarked;
