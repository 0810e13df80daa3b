/// The store's contract: every [Promise] holds at every [EntryPoint].
///
/// Read [ContractTable] first. Each of its cells runs a check from [Checks] through the entry
/// point's [Driver], lists the tests that cover it, or says why the promise doesn't apply. Its
/// switches are exhaustive, so a new promise or entry point doesn't compile until it has its cells.
@NullMarked
package dev.millrace.node.contract;

import org.jspecify.annotations.NullMarked;
