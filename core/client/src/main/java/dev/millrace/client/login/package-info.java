/// The state that `millrace login` stores in a home. Start with `Login`, which holds the server
/// address and the token, and whose `connect` method creates a client. `KnownServers` holds the
/// certificates that the user has accepted, and `LoginGateways` caches the cluster's other gateways
/// for failover.
@NullMarked
package dev.millrace.client.login;

import org.jspecify.annotations.NullMarked;
