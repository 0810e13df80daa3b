/// Restoring the catalog from its copies in the volumes, or from the recovery headers of the
/// chunks.
@NullMarked
package dev.millrace.recovery;

import org.jspecify.annotations.NullMarked;
