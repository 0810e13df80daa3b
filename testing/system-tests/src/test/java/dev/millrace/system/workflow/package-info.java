/// Tests of `millrace workflow`, with real mounts and sandboxes.
@NullMarked
package dev.millrace.system.workflow;

import org.jspecify.annotations.NullMarked;
