/// The Connect page, which helps users set up the command line, Python and rclone.
///
/// Start with [ConnectPages], which creates a token or access key for the chosen tool.
/// [GatewayEndpoints] works out the address and certificate that the client needs, and [SetupSteps]
/// turns them into snippets for the user's shell. [WatcherPages] lists the computers that upload
/// folders automatically.
@NullMarked
package dev.millrace.console.connect;

import org.jspecify.annotations.NullMarked;
