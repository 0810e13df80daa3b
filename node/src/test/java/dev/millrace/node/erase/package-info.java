/// Tests of permanent erasure.
@NullMarked
package dev.millrace.node.erase;

import org.jspecify.annotations.NullMarked;
