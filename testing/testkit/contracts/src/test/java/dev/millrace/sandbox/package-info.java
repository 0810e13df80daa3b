/// The contracts of `Sandbox` and `CgroupFactory`, run as root over every implementation.
@NullMarked
package dev.millrace.sandbox;

import org.jspecify.annotations.NullMarked;
