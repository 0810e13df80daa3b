/// Sealed chunks as shards: what writers, readers and storage nodes share of erasure coding.
@NullMarked
package dev.millrace.net.stripe;

import org.jspecify.annotations.NullMarked;
