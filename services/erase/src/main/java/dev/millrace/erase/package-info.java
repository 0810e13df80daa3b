/// Permanently erases files, together with their versions, their copies and the results derived
/// from them.
///
/// Start with `Eraser`. `Erasures` accepts a request and stores it as an `EraseOrder`.
/// `ErasureTrace` finds everything derived from the files and classifies it by
/// `DerivationDistance`, `ErasePlan` selects what to destroy, and `ErasePlanExecutor` destroys it.
/// `Eraser` repeats these three steps until nothing is left, and `RemainingData` reports what
/// couldn't be removed.
///
/// A version is always added to the list of erased files before it is destroyed. This lets
/// `PendingErasures` resume after a crash, and `RestoredErasures` repeat the erasure after a
/// restore.
@NullMarked
package dev.millrace.erase;

import org.jspecify.annotations.NullMarked;
