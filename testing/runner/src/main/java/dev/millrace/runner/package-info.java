/// Runs the tests for `./check`: selects them by their tags, gives their classes to a few JVMs, and
/// records each result. Surefire would start a JVM for each module, follow the build order, and be
/// unable to resume an interrupted run.
@NullMarked
package dev.millrace.runner;

import org.jspecify.annotations.NullMarked;
