package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.client.operation.UseOperations.Paths;
import dev.millrace.model.KeyScope;
import java.util.List;
import java.util.Optional;

/// Operations that accompany deleting and restoring files. Each requires delete permission on the
/// files, except that [#RESUME_LINKS] accepts either read or delete permission.
public final class TrashOperations {
  /// How many links stop working, or work again.
  public record LinkCount(long links) {}

  /// The times of the first and the last delete marker of one deletion.
  public record Period(long fromMillis, long toMillis) {
    public boolean contains(long millis) {
      return fromMillis <= millis && millis <= toMillis;
    }
  }

  /// Folders that were deleted together.
  public record Deletion(Paths folders, Period period) {}

  /// Destroys all versions of the deleted files among up to 500 keys.
  ///
  /// @param after [Purged#next] of the previous call
  /// @param plannedMillis [PurgePlan#untilMillis], to carry out that plan. Without it, a deleted
  ///   file is kept if a newer file has its name
  public record Purge(KeyScope scope, Optional<String> after, Optional<Long> plannedMillis) {
    public Purge(KeyScope scope, Optional<String> after) {
      this(scope, after, Optional.empty());
    }
  }

  /// What a purge would do.
  ///
  /// @param untilMillis the time of the last deletion in it. A file that is deleted later stays
  public record PurgePlan(ChangePlan plan, long untilMillis) {}

  /// What one call did.
  ///
  /// @param locked how many files stay in the trash, because a version of them is locked
  /// @param next absent after the last key
  public record Purged(long files, long locked, Optional<String> next) {}

  public static final Operation<Paths, LinkCount> SUSPEND_LINKS =
      Operation.of(
          "suspend-links",
          "POST /trash/{bucket}/suspend-links",
          SIGNED_IN,
          Paths.class,
          LinkCount.class,
          "Suspends the links of files and folders that are about to be deleted");

  public static final Operation<Paths, LinkCount> RESUME_LINKS =
      Operation.of(
          "resume-links",
          "POST /trash/{bucket}/resume-links",
          SIGNED_IN,
          Paths.class,
          LinkCount.class,
          "Reactivates suspended links whose files have been restored");

  public static final Operation<Deletion, None> NOTE_DELETION =
      Operation.of(
          "note-deletion",
          "POST /deletions",
          SIGNED_IN,
          Deletion.class,
          None.class,
          "Records when folders were deleted");

  public static final Operation<KeyScope, Period> LAST_DELETION =
      Operation.of(
          "last-deletion",
          "GET /deletions/{bucket}",
          SIGNED_IN,
          KeyScope.class,
          Period.class,
          "Reports when the last deletion in a folder started and finished");

  public static final Operation<Paths, PurgePlan> PLAN_PURGE =
      Operation.of(
          "plan-purge",
          "POST /trash/{bucket}/plan",
          SIGNED_IN,
          Paths.class,
          PurgePlan.class,
          "Previews which deleted files a purge would remove and which it would keep");

  public static final Operation<Purge, Purged> PURGE =
      Operation.of(
          "purge",
          "POST /purges",
          SIGNED_IN,
          Purge.class,
          Purged.class,
          "Permanently removes deleted files and all their versions");

  static final List<Operation<?, ?>> ALL =
      List.of(SUSPEND_LINKS, RESUME_LINKS, NOTE_DELETION, LAST_DELETION, PLAN_PURGE, PURGE);

  private TrashOperations() {}
}
