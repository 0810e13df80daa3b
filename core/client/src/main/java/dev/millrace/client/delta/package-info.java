/// The parser of Delta Lake transaction logs, `DeltaActions`. Queries use it to find a table's
/// current files, and rules and permission checks use it to look up single files, so they all agree
/// on which tables and files Millrace can read.
@NullMarked
package dev.millrace.client.delta;

import org.jspecify.annotations.NullMarked;
