/// Reuses the answers of earlier jobs, whole or in part, and says where an answer comes from.
@NullMarked
package dev.millrace.balancer.reuse;

import org.jspecify.annotations.NullMarked;
