/// Tests of the classes that assemble a node. The subpackages test whole nodes, by subject.
@NullMarked
package dev.millrace.node;

import org.jspecify.annotations.NullMarked;
