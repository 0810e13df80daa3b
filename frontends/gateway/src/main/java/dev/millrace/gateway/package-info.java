/// The node's HTTP API, which exposes files, jobs, administration, metrics and health.
/// `docs/api.md` describes it for users.
///
/// Start with [ApiServer], which lists all routes. A request first passes [CsrfGuard], which
/// rejects unknown hosts and cross-site requests. Its route in the [RouteTable] then authenticates
/// the caller with [RequestAuthenticator] and checks the permission. Most routes are generated from
/// operations, by [OperationRoute]. The others are declared with a [RouteSchema] in classes such as
/// [ObjectRoutes] and [JobRoutes]. [OpenApi] describes both kinds, and [PeerApi] serves the calls
/// that gateways forward within a cluster.
@NullMarked
package dev.millrace.gateway;

import org.jspecify.annotations.NullMarked;
