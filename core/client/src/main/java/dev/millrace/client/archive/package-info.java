/// Stored folders as archives, for the front doors that offer them as one download.
@NullMarked
package dev.millrace.client.archive;

import org.jspecify.annotations.NullMarked;
