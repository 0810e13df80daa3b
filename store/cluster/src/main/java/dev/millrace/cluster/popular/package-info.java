/// Counts the downloads of shared files, and spreads popular files over all storage nodes.
///
/// Start with `PopularFiles`, which runs on the leader. Gateways report each download to it, and
/// get back the locations of cached parts. When a file becomes popular, `PartPlacement` assigns its
/// parts to nodes, which cache them using `dev.millrace.storage.cache`.
@NullMarked
package dev.millrace.cluster.popular;

import org.jspecify.annotations.NullMarked;
