/// The promises that every way of running a user's code keeps, at every sandbox level.
///
/// [dev.millrace.system.runs.AbstractRunContractTest] has one test for each promise, and one
/// subclass for each level. [dev.millrace.system.runs.RunKindTest] fails when the product gains a
/// way to run code that is not a [dev.millrace.system.runs.RunKind].
@NullMarked
package dev.millrace.system.runs;

import org.jspecify.annotations.NullMarked;
