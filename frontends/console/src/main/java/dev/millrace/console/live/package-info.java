/// Live updates for open pages.
///
/// Start with [LiveData], which holds the [JobList] and [StoreState] that pages display, cached in
/// [Snapshots]. [EventStream] sends each browser a digest of those values. When a digest changes,
/// the page fetches its fragment again, and that request is served from the same snapshot.
/// Snapshots are read with a viewer's permissions, and are shared between accounts only if both are
/// administrators.
@NullMarked
package dev.millrace.console.live;

import org.jspecify.annotations.NullMarked;
