package dev.millrace.model;

import dev.millrace.base.Check;

/// A file that a task has written but that is not yet published. Its content is stored in the next
/// `extents` extents of the task's output.
///
/// @param name the path relative to the job's output prefix, such as `a/b.txt`
/// @param version the version id under which the chunks were written and the file will be published
/// @param md5 the MD5 of the content, in hexadecimal
/// @param extents 0 for an empty file
public record TaskFile(String name, VersionId version, long sizeBytes, String md5, int extents) {
  public TaskFile {
    Check.that(sizeBytes >= 0 && extents >= 0, "%d bytes in %d extents", sizeBytes, extents);
  }
}
