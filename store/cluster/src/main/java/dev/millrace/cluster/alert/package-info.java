/// Tells people when files are endangered, a machine is lost or a disk is nearly full.
@NullMarked
package dev.millrace.cluster.alert;

import org.jspecify.annotations.NullMarked;
