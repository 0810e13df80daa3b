/// Sends stored bytes over HTTP, in the same way for the API, the console and share links.
@NullMarked
package dev.millrace.client.serve;

import org.jspecify.annotations.NullMarked;
