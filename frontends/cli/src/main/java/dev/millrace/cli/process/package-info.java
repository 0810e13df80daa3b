/// The commands that start, inspect and stop Millrace's processes on this machine, and diagnose its
/// sandbox and network. Start with `UpCommand`. The commands that run nodes build a request from
/// their options and hand it to `NodeAccess` or `Supervision`, which do the work. `SetupCommand`
/// installs the node as a service with the help of the `setup` package.
@NullMarked
package dev.millrace.cli.process;

import org.jspecify.annotations.NullMarked;
