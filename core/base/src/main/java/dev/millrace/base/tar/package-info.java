/// Reads untrusted tar archives: a command's output folder, container images and packed software
/// environments.
///
/// Start with `TarReader`, which returns one `TarEntry` at a time, and then streams its content.
/// Its `Dialect` says which variants of the format it accepts. `TarHeader` decodes the header
/// blocks. Memory use is bounded whatever the archive contains, and sparse files are never
/// expanded.
@NullMarked
package dev.millrace.base.tar;

import org.jspecify.annotations.NullMarked;
