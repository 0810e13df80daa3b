/// The `archive` instruction, which writes ZIP and tar archives in parallel across all slots. Start
/// with `ArchiveInstruction`.
///
/// A tar archive takes one stage: `TarCall` writes each piece as a Zstandard frame, and the frames
/// are concatenated. A ZIP archive takes two, because its headers need the checksum and size of
/// whole files: `ZipCall` deflates the pieces, and `ZipAssembly` then inserts the headers and
/// writes the central directory.
@NullMarked
package dev.millrace.instructions.archive;

import org.jspecify.annotations.NullMarked;
