/// The durable list of what was erased, which every restore applies.
@NullMarked
package dev.millrace.content.erased;

import org.jspecify.annotations.NullMarked;
