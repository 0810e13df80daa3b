/// Tests of the web console, without a browser.
@NullMarked
package dev.millrace.node.console;

import org.jspecify.annotations.NullMarked;
