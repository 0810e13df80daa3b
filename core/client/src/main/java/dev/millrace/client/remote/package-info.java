/// Implements `Millrace` over a running node's HTTP API. It uses Millrace's own small, blocking
/// HTTP/1.1 client, which loads few classes, streams in both directions without buffering bodies,
/// and distinguishes a complete response from a truncated one.
///
/// Start with `RemoteMillrace`. A class such as `RemoteFiles` turns a method call into a request. A
/// `NodeDispatcher` chooses the node, and `ApiClient` sends the request and converts error
/// responses into exceptions. With `GatewayFailover`, a failed call moves to another gateway only
/// if it was not executed or is safe to repeat.
@NullMarked
package dev.millrace.client.remote;

import org.jspecify.annotations.NullMarked;
