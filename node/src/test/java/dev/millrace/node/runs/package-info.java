/// Tests of the records of workflow runs, and of what happens to their files.
@NullMarked
package dev.millrace.node.runs;

import org.jspecify.annotations.NullMarked;
