/// Runs SQL queries over stored files as jobs. This package holds the parts that clients and
/// servers share, and needs no SQL engine. Start with `Query`.
///
/// `QueryText` tokenizes a query to find the files that it refers to (`StoredName`) and whether its
/// result can be reused. `Query.request` turns these files into the inputs of a job that runs the
/// `sql` instruction, which executes the query in DuckDB inside the sandbox. The engine can access
/// only the job's inputs, so permission checks don't depend on parsing the query correctly. When a
/// file can be read in more than one way, the query stops with a question, and the user reruns it
/// with `Answers`.
@NullMarked
package dev.millrace.sql;

import org.jspecify.annotations.NullMarked;
