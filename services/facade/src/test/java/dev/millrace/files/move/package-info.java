/// Tests of moves that need a whole `FrontendService`.
@NullMarked
package dev.millrace.files.move;

import org.jspecify.annotations.NullMarked;
