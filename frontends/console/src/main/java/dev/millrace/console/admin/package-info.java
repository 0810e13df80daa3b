/// The administration pages for accounts, machines, the audit log, alerts and bucket settings.
///
/// Start with [PeoplePages], which shows the usual pattern: a GET renders a page or dialog, and a
/// POST calls an operation and redirects with a message. [MachinePages], [AuditPages] and
/// [SettingsPages] work the same way. Most routes require an administrator, but other users can see
/// their quota warnings and the [LoadView] of the machines.
@NullMarked
package dev.millrace.console.admin;

import org.jspecify.annotations.NullMarked;
