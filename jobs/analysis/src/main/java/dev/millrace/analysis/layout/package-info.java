/// Decides what each column of a table means, from its name, its unit and its values.
@NullMarked
package dev.millrace.analysis.layout;

import org.jspecify.annotations.NullMarked;
