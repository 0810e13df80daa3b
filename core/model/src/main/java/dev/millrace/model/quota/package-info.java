/// What buckets and accounts hold, and how much they may hold.
@NullMarked
package dev.millrace.model.quota;

import org.jspecify.annotations.NullMarked;
