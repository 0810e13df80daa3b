/// The calls that restore a cluster's catalog, all defined in `RestoreCalls`. A master without a
/// catalog asks the other nodes what they know about the cluster, lists their chunk headers, and
/// fetches the chunks that it needs. The calls are read-only, and work without a leader.
@NullMarked
package dev.millrace.wire.restore;

import org.jspecify.annotations.NullMarked;
