/// Tests of sealing.
@NullMarked
package dev.millrace.wire.crypto;

import org.jspecify.annotations.NullMarked;
