package dev.millrace.console.files;

import dev.millrace.client.operation.UseOperations;
import dev.millrace.console.frame.ConsoleRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the files and folders in a listing that have an active share link.
public final class SharedNames {
  private SharedNames() {}

  public static Set<String> of(ConsoleRequest request, Folder folder, Listing listing) {
    List<String> paths =
        Stream.concat(
                listing.folders().stream().map(Folder::prefix),
                listing.files().stream().map(file -> file.key().value()))
            .toList();
    return Set.copyOf(
        request
            .call(UseOperations.FIND_SHARED, new UseOperations.Paths(folder.bucket(), paths))
            .paths());
  }
}
