/// Streams stored folders as ZIP archives, for frontends that offer a folder as a single download.
/// `FolderZip` first lists the files and reserves memory for the archive's directory, and then
/// copies each file into the archive as it is sent.
@NullMarked
package dev.millrace.client.archive;

import org.jspecify.annotations.NullMarked;
