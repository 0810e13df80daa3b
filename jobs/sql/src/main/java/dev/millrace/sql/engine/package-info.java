/// DuckDB in a process of its own, and the worker's connection to it.
@NullMarked
package dev.millrace.sql.engine;

import org.jspecify.annotations.NullMarked;
