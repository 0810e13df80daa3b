/// Tests of jobs: commands, scripts, environments and analyses.
@NullMarked
package dev.millrace.node.jobs;

import org.jspecify.annotations.NullMarked;
