package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// Operations that report where a file's copies are stored, and which versions are lost.
public final class FileOperations {
  public record OfFile(BucketName bucket, ObjectKey key) {}

  /// A machine that stores all or part of a file.
  ///
  /// @param on whether the machine is online. False if the cluster has lost contact with it
  public record Holder(String machine, boolean on) {}

  /// The copies of a file's current version, according to the catalog. The disks are not read.
  ///
  /// @param copies the number of copies on reachable machines, for the part of the file that has
  ///   the fewest
  /// @param wanted the number that the bucket's policy requires. A file of up to 4 KiB instead has
  ///   one copy on each master
  /// @param holders the machines that store the file; empty outside a cluster
  /// @param needed the number required for a read: 1, or more if `copies` and `wanted` count
  ///   erasure-coded shards
  /// @param popularity absent unless the file was recently downloaded through a link
  public record Copies(
      int copies, int wanted, List<Holder> holders, int needed, Optional<Popularity> popularity) {

    public Copies with(Optional<Popularity> other) {
      return new Copies(copies, wanted, holders, needed, other);
    }
  }

  /// A machine with parts of a popular file in its cache.
  public record Cache(String machine, long bytes) {}

  /// The popularity of a file's current version, which is tracked only in a cluster.
  ///
  /// @param requests the number of downloads through share links since the file last went an hour
  ///   without one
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

  private FileOperations() {}
}
