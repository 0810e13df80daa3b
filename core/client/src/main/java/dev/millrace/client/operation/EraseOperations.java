package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.JobId;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import java.util.List;
import java.util.Optional;

/// Erasing files for good, with all that Millrace has made from them.
public final class EraseOperations {
  /// How closely something belongs to the named files. An erasure takes the groups up to one of
  /// them.
  public enum Group {
    /// The item comes from the named files alone.
    OWN,
    /// The item also comes from other files.
    MIXED,
    /// The item may come from the named files, and Millrace has no proof.
    POSSIBLE;

    public boolean within(Group limit) {
      return compareTo(limit) <= 0;
    }
  }

  /// A request to erase. Fails with NO_SUCH_KEY when nothing is found, unless `upTo` is POSSIBLE.
  ///
  /// @param upTo the last group that is destroyed
  /// @param except files and folders that are neither destroyed nor followed
  /// @param storedUntilMillis the value that a dry run has returned. What was stored under the name
  ///   after it stays
  /// @param ticket of the [Answer] before
  public record Erase(
      KeyScope target,
      Group upTo,
      List<KeyScope> except,
      boolean dryRun,
      Optional<Long> storedUntilMillis,
      Optional<String> ticket) {
    public Erase withTicket(String next) {
      return new Erase(target, upTo, except, dryRun, storedUntilMillis, Optional.of(next));
    }
  }

  /// Something that belongs to the named files.
  ///
  /// @param kind `version`, `job`, `analysis`, `link`, `upload` or `cache`. What is listed apart
  ///   can also be a `result` that only backups have, or an [#INPUT]
  /// @param name `BUCKET/KEY`, or the id of a job or a link
  /// @param liveElsewhere whether it is the current version of a file outside the target
  public record Item(
      String kind,
      String name,
      Optional<VersionId> version,
      long sizeBytes,
      Group group,
      String reason,
      boolean liveElsewhere) {
    /// The kind of a version from which a named file was made. No group destroys it.
    public static final String INPUT = "input";

    /// Makes an item that is not the current version of another file.
    public Item(
        String kind,
        String name,
        Optional<VersionId> version,
        long sizeBytes,
        Group group,
        String reason) {
      this(kind, name, version, sizeBytes, group, reason, false);
    }
  }

  /// Something that an erasure can't remove.
  ///
  /// @param kind `locked`, `excepted`, `moved`, `uncompared`, `untraced`, `cache`, `disks`,
  ///   `catalog`, `backup` or `audit`
  /// @param untilMillis absent when `what` says it, or no end is known
  public record Remain(String kind, String what, Optional<Long> untilMillis) {}

  /// What an erasure did, or would do.
  ///
  /// @param items what is destroyed
  /// @param apart what stays, because its group was not asked for
  /// @param complete whether a last search has found nothing that can still be read. Never for a
  ///   dry run
  public record Erasure(
      String target,
      boolean dryRun,
      long storedUntilMillis,
      List<Item> items,
      List<Item> apart,
      List<Remain> remains,
      boolean complete) {
    /// Returns the items that stay, but that an erasure up to this group would destroy.
    public List<Item> apart(Group group) {
      return apart.stream().filter(it -> it.group == group && !it.kind.equals(Item.INPUT)).toList();
    }

    /// Returns the inputs of the named files, which no group destroys.
    public List<Item> inputs() {
      return apart.stream().filter(it -> it.kind.equals(Item.INPUT)).toList();
    }
  }

  /// The answer to [Erase], which has the erasure once it has ended. Until then, send the request
  /// again with the ticket.
  public record Answer(String ticket, Optional<Erasure> erasure) {}

  public static final Operation<Erase, Answer> ERASE =
      Operation.of(
          "erase",
          "POST /erasures",
          Permission.ADMINISTRATOR,
          Erase.class,
          Answer.class,
          "Erases files along with their copies, results, analyses and links, or previews the erasure");

  /// The table from which the caller has taken the rows of a job.
  ///
  /// @param stored absent for a local file, which is known by its size and its MD5
  public record RowTable(JobId job, Optional<ObjectRef> stored, long sizeBytes, String md5) {}

  public static final Operation<RowTable, None> NOTE_ROWS =
      Operation.of(
          "note-rows",
          "POST /row-tables",
          Permission.SIGNED_IN,
          RowTable.class,
          None.class,
          "Records which table supplied a job's rows, so that erasing the table also finds the results");

  static final List<Operation<?, ?>> ALL = List.of(ERASE, NOTE_ROWS);

  private EraseOperations() {}
}
