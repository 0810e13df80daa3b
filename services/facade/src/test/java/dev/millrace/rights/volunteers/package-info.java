/// Tests of volunteers' records that need a whole `FrontendService`.
@NullMarked
package dev.millrace.rights.volunteers;

import org.jspecify.annotations.NullMarked;
