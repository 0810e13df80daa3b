/// The Overview, which is the console's start page. It shows whether the files are safe, what needs
/// attention, and the state of machines and jobs.
///
/// Start with [OverviewPage], which takes its data from the shared live snapshots.
/// [DataSafetyStatus] derives the headline from that data, [AttentionPanel] lists the items to
/// review, and [GettingStartedChecklist] is the administrator's setup checklist. The page must
/// still open while the catalog is unavailable, so those lists are omitted if they can't be read.
@NullMarked
package dev.millrace.console.overview;

import org.jspecify.annotations.NullMarked;
