/// Accepts jobs, runs them on the slots of workers, streams their answers, and removes their
/// remains. [dev.millrace.balancer.Balancer] connects the packages below this one.
@NullMarked
package dev.millrace.balancer;

import org.jspecify.annotations.NullMarked;
