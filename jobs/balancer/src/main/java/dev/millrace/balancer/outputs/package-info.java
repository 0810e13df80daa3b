/// The stored outputs of jobs with `--each`: which there are, and how they are replaced.
@NullMarked
package dev.millrace.balancer.outputs;

import org.jspecify.annotations.NullMarked;
