/// Tests.
@NullMarked
package dev.millrace.instructions.pipeline;

import org.jspecify.annotations.NullMarked;
