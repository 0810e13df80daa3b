/// Alerts operators when files are at risk, a machine is lost, or a disk is absent or nearly full.
/// Other packages add their own alerts, for example about background tasks, backups and quotas.
///
/// Start with `AlertNotifier`. At each step it asks `AlertRules` for the active alerts, compares
/// them with those already reported, and sends the differences through an `AlertChannel` (`Mail` or
/// `Webhook`). An alert ends only when its cause is known to be gone.
@NullMarked
package dev.millrace.cluster.alert;

import org.jspecify.annotations.NullMarked;
