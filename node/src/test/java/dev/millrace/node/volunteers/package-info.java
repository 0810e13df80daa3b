/// Tests of jobs that run on volunteer machines.
@NullMarked
package dev.millrace.node.volunteers;

import org.jspecify.annotations.NullMarked;
