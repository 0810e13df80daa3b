/// Samples the resource use of machines, for the console and the metrics.
@NullMarked
package dev.millrace.cluster.resources;

import org.jspecify.annotations.NullMarked;
