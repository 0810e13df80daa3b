/// Browses the files in a snapshot, and restores selected files into the running store.
///
/// Start with `FileRestore`. It scans the snapshot for a `FileSelection`, skips erased and
/// unchanged files, and writes the others through `VersionWriter`. `JobRestore` then restores the
/// job records that trace results to their inputs. `FolderListing` and `SnapshotSearch` serve
/// browsing and search.
@NullMarked
package dev.millrace.backup.files;

import org.jspecify.annotations.NullMarked;
