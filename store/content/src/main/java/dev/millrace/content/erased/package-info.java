/// The durable record of what has been erased, which every restore applies so that erased files
/// don't come back.
///
/// Start with `ErasedList`, whose `covers` method decides whether a restored version must be
/// removed. Its entries are hashes computed by `ErasureHashes`, so the list contains no names. The
/// list is stored in the catalog, and `ErasedListFile` in the parent package copies it to the
/// volumes.
@NullMarked
package dev.millrace.content.erased;

import org.jspecify.annotations.NullMarked;
