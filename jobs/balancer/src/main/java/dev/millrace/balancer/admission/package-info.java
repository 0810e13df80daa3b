/// Checks a request and makes a job of it: finds its program, and fixes its inputs to exact
/// versions.
@NullMarked
package dev.millrace.balancer.admission;

import org.jspecify.annotations.NullMarked;
