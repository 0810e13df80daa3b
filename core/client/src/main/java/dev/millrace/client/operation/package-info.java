/// The operations of the API. Each is declared once, as an [Operation] over plain records. Its
/// route, its remote call, its schema and its check of the caller's role follow from that.
@NullMarked
package dev.millrace.client.operation;

import org.jspecify.annotations.NullMarked;
