/// The Connect page, which sets up the command line, Python and rclone.
@NullMarked
package dev.millrace.console.connect;

import org.jspecify.annotations.NullMarked;
