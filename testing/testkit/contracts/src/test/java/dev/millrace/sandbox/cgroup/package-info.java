/// The contract of `CgroupFactory`, run as root over every implementation.
@NullMarked
package dev.millrace.sandbox.cgroup;

import org.jspecify.annotations.NullMarked;
