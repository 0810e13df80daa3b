/// Stored files as a folder of this machine, through FUSE: for people, and for the commands of
/// jobs.
@NullMarked
package dev.millrace.mount;

import org.jspecify.annotations.NullMarked;
