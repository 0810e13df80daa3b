/// Defines what a task may read from and write to the store.
///
/// Start with `TaskData`, the interface that each attempt receives. `CatalogTaskData` implements it
/// on a standalone node by using the catalog directly. `ClusterData` implements it in a cluster,
/// where a worker has only the keys in its task order and asks the leader for everything else.
@NullMarked
package dev.millrace.worker.data;

import org.jspecify.annotations.NullMarked;
