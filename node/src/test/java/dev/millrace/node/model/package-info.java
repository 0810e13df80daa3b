/// Model-based tests, which compare a node with a reference model after random operations.
@NullMarked
package dev.millrace.node.model;

import org.jspecify.annotations.NullMarked;
