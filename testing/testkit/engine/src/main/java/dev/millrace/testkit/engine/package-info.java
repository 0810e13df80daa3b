/// An in-memory store for the tests of the services. Start with [MemoryEngine].
@NullMarked
package dev.millrace.testkit.engine;

import org.jspecify.annotations.NullMarked;
