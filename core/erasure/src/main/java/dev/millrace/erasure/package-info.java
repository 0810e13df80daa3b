/// Erasure coding: parity that restores lost shards.
@NullMarked
package dev.millrace.erasure;

import org.jspecify.annotations.NullMarked;
