package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.model.catalog.CatalogCommand.PublishFiles;
import dev.millrace.model.catalog.CatalogCommand.PublishedFile;
import java.util.List;

/// Validates the list of files in a command that publishes a job's outputs.
final class PublishedFiles {
  private PublishedFiles() {}

  static List<PublishedFile> ofCommand(List<PublishedFile> files) {
    Check.that(files.size() <= PublishFiles.FILES, "%d files", files.size());
    long versions = files.stream().map(PublishedFile::versionId).distinct().count();
    long keys = files.stream().map(PublishedFile::key).distinct().count();
    Check.that(
        versions == files.size() && keys == files.size(),
        "%d files with %d keys and %d versions",
        files.size(),
        keys,
        versions);
    return List.copyOf(files);
  }
}
