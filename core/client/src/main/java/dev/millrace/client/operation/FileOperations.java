package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// Questions about a stored file that need the cluster's view.
public final class FileOperations {
  public record OfFile(BucketName bucket, ObjectKey key) {}

  /// A machine that holds a file, or a part of it.
  ///
  /// @param on false when the cluster has lost contact with it
  public record Holder(String machine, boolean on) {}

  /// The copies of a file's current version, by the catalog. The disks are not read.
  ///
  /// @param copies on machines that are on, of the part of the file that has the fewest
  /// @param wanted by the bucket's policy. A file of up to 4 KiB has a copy on each master instead
  /// @param holders empty outside of a cluster
  /// @param needed for a read: 1, or more when `copies` and `wanted` count the shards of stripes
  /// @param popularity absent unless it was downloaded by a link lately
  public record Copies(
      int copies, int wanted, List<Holder> holders, int needed, Optional<Popularity> popularity) {
    /// Describes the copies of a file that was not downloaded by a link lately.
    public Copies(int copies, int wanted, List<Holder> holders, int needed) {
      this(copies, wanted, holders, needed, Optional.empty());
    }

    /// Describes whole copies, of which a read needs one.
    public Copies(int copies, int wanted, List<Holder> holders) {
      this(copies, wanted, holders, 1);
    }

    public Copies with(Optional<Popularity> other) {
      return new Copies(copies, wanted, holders, needed, other);
    }
  }

  /// A machine with parts of a popular file in its cache.
  public record Cache(String machine, long bytes) {}

  /// How popular a file's current version is. Outside of a cluster nothing is counted.
  ///
  /// @param requests its downloads by share links, since the last hour without any
  public record Popularity(long requests, List<Cache> caches) {}

  public static final Operation<OfFile, Copies> COPIES =
      Operation.of(
          "copies",
          "GET /copies/{bucket}",
          SIGNED_IN,
          OfFile.class,
          Copies.class,
          "Lists the machines that store a file. Requires read permission");

  public record Versions(List<ObjectRef> versions) {}

  public static final Operation<Versions, Versions> LOST =
      Operation.of(
          "lost-versions",
          "POST /lost",
          SIGNED_IN,
          Versions.class,
          Versions.class,
          "Returns which of the given versions are known to be unreadable. Requires read permission");

  static final List<Operation<?, ?>> ALL = List.of(COPIES, LOST);

  private FileOperations() {}
}
