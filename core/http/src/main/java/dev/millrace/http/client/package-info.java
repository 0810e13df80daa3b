/// Millrace's HTTP clients.
///
/// Calls to nodes use a small HTTP/1.1 client (RFC 9112) over TCP, TLS or a Unix-domain socket,
/// whose bodies can have any length. Start with `HttpConnection`. A caller takes one from a
/// `ConnectionPool`, sends a `Call`, reads the `HttpReply`, and then returns or discards the
/// connection. Servers outside the cluster are reached through the JDK's clients instead, using
/// `ExternalHttpClient` and `ClientSocket`.
@NullMarked
package dev.millrace.http.client;

import org.jspecify.annotations.NullMarked;
