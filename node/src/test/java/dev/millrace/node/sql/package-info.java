/// Tests of SQL queries.
@NullMarked
package dev.millrace.node.sql;

import org.jspecify.annotations.NullMarked;
