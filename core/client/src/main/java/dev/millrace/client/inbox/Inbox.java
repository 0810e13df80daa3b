package dev.millrace.client.inbox;

import dev.millrace.client.Files;
import dev.millrace.client.operation.RunnerOperations.Pipeline;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.KeyPattern;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Reads the folder from which a runner takes its work. Each subfolder that has a *marker*, such as
/// `CopyComplete.txt`, is a request for one run. Thread-safe.
public record Inbox(Files files, Pipeline pipeline) {
  /// Concurrent requests share a round trip to the catalog, or a commit.
  static final int CONCURRENT_REQUESTS = 16;

  /// Returns the marker of each subfolder that has one, oldest first.
  public List<Listed> markers() {
    return shallow(pipeline.inbox().path())
        .pages(files::list)
        .flatMap(page -> page.commonPrefixes().stream())
        .gather(Gatherers.mapConcurrent(CONCURRENT_REQUESTS, this::markerIn))
        .flatMap(Optional::stream)
        .sorted(Comparator.comparingLong(Listed::storedMillis))
        .toList();
  }

  /// Returns a subfolder's marker. If several files match the pattern, that is the newest.
  ///
  /// @param folder the subfolder's path in the bucket
  public Optional<Listed> markerIn(String folder) {
    return shallow(folder + new KeyPattern(pipeline.marker()).head())
        .entries(files::list)
        .filter(it -> !it.folderMarker())
        .filter(it -> pipeline.isMarker(it.key().value().substring(folder.length())))
        .max(Comparator.comparingLong(Listed::storedMillis));
  }

  /// Finds a marker under whatever name its folder has now.
  public Optional<Listed> find(VersionId marker) {
    return markers().stream().filter(it -> it.version().equals(marker)).findFirst();
  }

  /// Lists the input that a marker announces.
  public InputFiles inputOf(Listed marker) {
    var folder = new KeyScope(pipeline.inbox().bucket(), KeyPaths.parent(marker.key().value()));
    return InputFiles.list(files, folder, pipeline.filter());
  }

  private ListRequest shallow(String prefix) {
    return ListRequest.all(pipeline.inbox().bucket(), prefix).delimitedBy("/");
  }
}
