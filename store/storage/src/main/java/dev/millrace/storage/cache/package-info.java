/// A storage node's cache of parts of popular files, which spreads their reads over more nodes.
///
/// Start with `PartCache`. `PartCacheService` gives it the leader's list of parts, and runs the
/// background task that fetches them. `CachingChunks` serves a read from the cache if the node's
/// volumes don't have the chunk. Cached parts don't count as replicas, and no census lists them.
@NullMarked
package dev.millrace.storage.cache;

import org.jspecify.annotations.NullMarked;
