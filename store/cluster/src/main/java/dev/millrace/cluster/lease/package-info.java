/// The leases that the leader grants, which select the primary balancer and track the machines'
/// monitors.
///
/// Start with `Leases`, which records each change of holder in the catalog under a new epoch. A
/// balancer's `LeaseClient` requests the lease from `BalancerController`, and gets a `HeldLease`
/// that adds the epoch to its catalog commands, so that a replaced balancer is fenced off.
/// `MonitorController` keeps one lease for each machine. The leader must confirm its term before it
/// reports a grant or a renewal.
@NullMarked
package dev.millrace.cluster.lease;

import org.jspecify.annotations.NullMarked;
