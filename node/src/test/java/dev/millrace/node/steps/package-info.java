/// Tests of steps on a whole node, with real commands in the sandbox.
@NullMarked
package dev.millrace.node.steps;

import org.jspecify.annotations.NullMarked;
