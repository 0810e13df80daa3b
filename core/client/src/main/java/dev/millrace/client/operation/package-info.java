/// The operations of the API, apart from the calls of interfaces such as `Files`, `Jobs` and
/// `Admin`. Each is declared once, as an [Operation] over plain records, and its HTTP route, remote
/// call, schema and role check are all derived from that declaration.
///
/// Read `Operation` first, and then a small group such as `SandboxOperations`. A caller passes an
/// operation and a request record to `Millrace.call`. For a remote node, `RecordJson` encodes the
/// request and decodes the response, so the records' component names are part of the API. The
/// gateway serves every operation that has a handler.
@NullMarked
package dev.millrace.client.operation;

import org.jspecify.annotations.NullMarked;
