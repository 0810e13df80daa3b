/// Reservations of memory and cores, which the workers of a machine share.
@NullMarked
package dev.millrace.worker.reserve;

import org.jspecify.annotations.NullMarked;
