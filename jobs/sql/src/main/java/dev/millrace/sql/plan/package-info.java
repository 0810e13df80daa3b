/// Finds out what a query does with each column of its files, so that a doubt about a column stops
/// only the queries whose result it could change. Start with `PlanReader`.
///
/// DuckDB binds a statement and serializes its unoptimized plan as JSON. `PlanReader` follows each
/// column through the plan's operators, and `ExpressionReader` follows it through expressions and
/// records each `Usage`. The JSON is internal to DuckDB, so a plan that doesn't have the expected
/// shape is reported as unreadable, never as harmless.
@NullMarked
package dev.millrace.sql.plan;

import org.jspecify.annotations.NullMarked;
