/// Tests of erasing that need a whole `FrontendService`.
@NullMarked
package dev.millrace.erase;

import org.jspecify.annotations.NullMarked;
