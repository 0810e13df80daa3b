/// The file browser: the pages for buckets, folders, files, search and the trash.
///
/// Start with [FolderPages], which shows a [Listing] of a [Folder]. An action submits a [Selection]
/// to [FileChanges] (delete), [MoveForm], [MoveOrCopyFlow] (copy) or [TrashRestore]. Each request
/// changes only part of a large selection, such as one [Batch], and the browser resubmits it to
/// continue. The gateway keeps no state between these requests, so hidden fields carry the
/// position, and [ChangePreview] limits the action to what the user confirmed.
@NullMarked
package dev.millrace.console.files;

import org.jspecify.annotations.NullMarked;
