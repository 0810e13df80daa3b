/// The files that make up a backup, as described in `docs/design/backup-format.md`. This is a
/// stored format.
///
/// Start with `Repository`. Catalog rows and chunks are stored as encrypted *blobs*, which
/// `PackWriter` collects into *packs*. A `Snapshot` lists *pages*, and each page lists blob ids. To
/// read a snapshot, `BlobIndex` locates the blobs, and `PageReader` and `PackReader` fetch them,
/// using `Parity` and second copies to correct damage.
@NullMarked
package dev.millrace.backup.format;

import org.jspecify.annotations.NullMarked;
