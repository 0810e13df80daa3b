/// The instruction that runs a query on a worker.
@NullMarked
package dev.millrace.sql.job;

import org.jspecify.annotations.NullMarked;
