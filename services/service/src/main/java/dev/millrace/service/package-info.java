/// User-facing features built on files and permissions, such as share links, retention, erasure,
/// moves, rules and resumable uploads. Each feature has its own subpackage.
///
/// Start with [dev.millrace.service.Service], which creates the features and registers their
/// operations. A frontend authenticates a caller and calls `Service.as` to get that caller's view
/// of the store. File and job calls then pass through the permission guard to the engine, and other
/// operations are dispatched to the feature that registered them. Features keep their state in
/// general records, whose kinds must all be listed in `StoredKinds`.
@NullMarked
package dev.millrace.service;

import org.jspecify.annotations.NullMarked;
