/// Who calls, and what a caller may do.
@NullMarked
package dev.millrace.client.access;

import org.jspecify.annotations.NullMarked;
