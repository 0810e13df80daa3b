/// The state that `millrace login` stores in the user's home (the Millrace data directory). Start
/// with `Login`, which holds the server address and the token, and whose `connect` method creates a
/// client. `KnownServers` holds the certificates that the user has accepted, and `LoginGateways`
/// caches the cluster's other gateways for failover.
@NullMarked
package dev.millrace.client.login;

import org.jspecify.annotations.NullMarked;
