/// The page for running SQL queries.
///
/// Start with [SqlPages], which submits each query as a job and redirects to that job's page.
/// [QueryJob] reads the result table once the job has succeeded. A result that forms a [TimeSeries]
/// is also drawn as a [LineChart], and other small results as a [BarChart].
@NullMarked
package dev.millrace.console.sql;

import org.jspecify.annotations.NullMarked;
