/// The input and output of an analysis. Start with `Output`.
///
/// An analysis reads the files of a `Recording` and writes its result files to an `Output`, which
/// normally buffers them in `EncryptedSpool`s until they are published. `OrderedWork` lets an
/// analysis use the worker's idle slots without making its result depend on their number.
@NullMarked
package dev.millrace.analysis.io;

import org.jspecify.annotations.NullMarked;
