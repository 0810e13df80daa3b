/// Reuses the results of earlier jobs, in whole or in part, and explains where a result came from.
///
/// Start with `ResultReuse`, which completes a new job immediately if the same program has already
/// run on the same input versions. Otherwise `PartialReuse` looks for a job that shares some of the
/// inputs, and `ReusedParts` works out which pieces can be skipped. `ProvenanceLookup` reports the
/// recorded provenance.
@NullMarked
package dev.millrace.balancer.reuse;

import org.jspecify.annotations.NullMarked;
