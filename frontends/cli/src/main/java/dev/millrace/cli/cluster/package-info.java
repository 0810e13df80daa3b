/// The commands with which an administrator checks, changes and repairs a node or a cluster. Start
/// with `HealthCommand`. Most commands call `Session.cluster()` or the admin interface and print
/// the result. Those that start a slow change, such as `DrainCommand`, poll with `ClusterWait`
/// until it completes. `CatalogRepairCommand` instead works on a stopped node's home, through
/// `NodeAccess`.
@NullMarked
package dev.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
