/// The Java client, which stores files and runs jobs on a Millrace node. Start with
/// [dev.millrace.client.Millrace].
@NullMarked
package dev.millrace.client;

import org.jspecify.annotations.NullMarked;
