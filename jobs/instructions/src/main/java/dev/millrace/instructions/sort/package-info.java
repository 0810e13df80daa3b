/// The `sort` instruction, an external merge sort for inputs of any size in bounded memory. Start
/// with `SortInstruction` and `SortCall`.
///
/// Each piece is sorted in blocks, and each block becomes a *run*: a sorted part of the piece's
/// output. Later stages merge the runs until only one is left, which is the result. Each task in
/// these stages merges one range of keys ([dev.millrace.instructions.sort.MergePlan]).
///
/// ```
/// pieces      block ─ sort ─▶ run   block ─ sort ─▶ run   block ─ sort ─▶ run
///                           │a  m  z│             │a  m  z│             │a  m  z│
/// last stage  task 0:  merge a…m of each     task 1:  merge m…z of each
/// ```
///
/// Lines are compared by *words* ([dev.millrace.instructions.sort.LineOrder]): each line is encoded
/// as a sequence of 64-bit numbers that sort in the same order as the lines. Blocks are sorted with
/// a radix sort that caches one word of each line. Runs are merged with a tree that compares the
/// first words in which lines differ.
@NullMarked
package dev.millrace.instructions.sort;

import org.jspecify.annotations.NullMarked;
