/// Determines how CSV files and workbooks are read, so that DuckDB doesn't have to guess. Start
/// with `CsvTable`.
///
/// For each file, `CsvFile` and `CsvHeader` find the dialect and the header, and `FileSurvey`
/// infers the type and format of each column. `CsvTable` merges the columns by name and produces
/// the SQL for the table. DuckDB reads large, plain files itself (`DirectScan`), and all other
/// files are converted to one standard CSV form first. If the data can be read in more than one
/// way, the query stops and asks the user. An ambiguous column stops only queries that use it.
@NullMarked
package dev.millrace.sql.csv;

import org.jspecify.annotations.NullMarked;
