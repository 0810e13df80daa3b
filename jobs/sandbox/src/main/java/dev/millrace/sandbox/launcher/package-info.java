/// The small JVM that starts programs on machines without namespaces. Its class path has only this
/// module, so this package uses nothing but the JDK.
@NullMarked
package dev.millrace.sandbox.launcher;

import org.jspecify.annotations.NullMarked;
