/// The Java client, which stores files and runs jobs on a Millrace node. The frontends use the same
/// interfaces.
///
/// Start with [dev.millrace.client.Millrace], which provides `Files`, `Jobs` and `Admin`. Other
/// features are declared in the `operation` package and invoked with `Millrace.call`. The `remote`
/// package implements the interfaces over the HTTP API. Inside a gateway, a frontend authenticates
/// each request with `Access`, which returns a `Millrace` that is limited to the caller's
/// permissions.
@NullMarked
package dev.millrace.client;

import org.jspecify.annotations.NullMarked;
