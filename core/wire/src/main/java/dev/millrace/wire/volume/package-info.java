/// The on-disk formats of a volume (disk identity, segment files, records and the index), and the
/// leader's calls to storage nodes about volumes. Integers in these files are little-endian. Every
/// structure has a CRC32C, and each field is checked.
///
/// Start with `RecordCodec`. A segment file is a `SegmentHeader` followed by appended records, each
/// of which is a chunk, a tombstone or a mark. An `IndexManifest` lists the files of `IndexPage`s
/// that map chunk ids to records. The leader manages volumes through `VolumeCalls`, and attaches a
/// `FencingToken` to each order so that nodes can reject a former leader.
@NullMarked
package dev.millrace.wire.volume;

import org.jspecify.annotations.NullMarked;
