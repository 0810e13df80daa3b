/// The `/tmp` of commands that need more of it than they have memory: encrypted files on a disk.
@NullMarked
package dev.millrace.worker.scratch;

import org.jspecify.annotations.NullMarked;
