/// Runs a program for each input alone, so that each input gets an output of its own.
@NullMarked
package dev.millrace.worker.each;

import org.jspecify.annotations.NullMarked;
