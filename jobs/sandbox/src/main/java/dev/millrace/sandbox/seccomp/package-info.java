/// Builds the seccomp filters that decide which system calls a sandboxed program may make.
///
/// Start with `SeccompFilter`, which compiles a filter for one `Architecture`. In bubblewrap, the
/// filter denies each `DeniedCall`. Without namespaces, far more calls are dangerous, so
/// `SeccompAllowList` allows only those in `allowed-calls.txt`.
@NullMarked
package dev.millrace.sandbox.seccomp;

import org.jspecify.annotations.NullMarked;
