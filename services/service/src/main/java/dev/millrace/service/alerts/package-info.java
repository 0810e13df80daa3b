/// Keeps the destinations of alerts in the catalog, so that any master can send them. Start with
/// [StoredAlertSettings].
@NullMarked
package dev.millrace.service.alerts;

import org.jspecify.annotations.NullMarked;
