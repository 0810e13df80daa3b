/// Storage usage and quotas for buckets and accounts. Start with `Quota`: its `require` method
/// checks a change in `StorageUse` against the limits of a `QuotaScope`, and rejects only changes
/// that increase usage.
@NullMarked
package dev.millrace.model.quota;

import org.jspecify.annotations.NullMarked;
