/// Tests of the parts of a mount. Those of the command line use a real one.
@NullMarked
package dev.millrace.mount;

import org.jspecify.annotations.NullMarked;
