/// Limits and measures the memory, CPU time and processes of programs with Linux cgroups.
///
/// Start with `Cgroup`, which belongs to one execution of a program, and `CgroupFactory`, which
/// creates it. `CgroupFinder` reads `CgroupMounts` and chooses the factory: `CgroupsV2`,
/// `CgroupsV1`, or `NoCgroups` if this process may use neither. Under systemd, `SystemdScopes` asks
/// for a cgroup that may be subdivided. `MachineSize` and `ProcessCgroup` read and set the limits
/// of this process itself.
///
/// `CgroupFinder` records the cgroups that it uses in a file, so that the next start can remove
/// what a killed node left behind.
@NullMarked
package dev.millrace.sandbox.cgroup;

import org.jspecify.annotations.NullMarked;
