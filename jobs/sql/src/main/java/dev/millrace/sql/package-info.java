/// Queries in SQL over stored files, as jobs.
@NullMarked
package dev.millrace.sql;

import org.jspecify.annotations.NullMarked;
