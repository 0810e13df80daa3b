/// Tests of the stored files that commands see.
@NullMarked
package dev.millrace.worker.view;

import org.jspecify.annotations.NullMarked;
