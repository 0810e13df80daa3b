/// The stored files that make up a runner's queue. The runner (`millrace workflow --watch`), the
/// server and the console all read them through this package, so they agree on why a folder waits.
///
/// Start with [dev.millrace.client.inbox.Inbox], which finds the folders that have a marker file. A
/// request for a run is identified by its marker's version, which survives a rename.
/// [dev.millrace.client.inbox.Receipts] records the requests that have been taken. Receipts are
/// files among the results, so a restore takes both back to the same moment.
@NullMarked
package dev.millrace.client.inbox;

import org.jspecify.annotations.NullMarked;
