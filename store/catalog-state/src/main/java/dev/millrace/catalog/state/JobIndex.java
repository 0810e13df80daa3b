package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Job;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOwner;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.wire.catalog.JobListCodec;
import dev.millrace.wire.catalog.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// An index that counts jobs, and finds jobs by owner or state without scanning them all.
///
/// It also lists the jobs that may be unused. A job is in use while it has a *descendant*: a stored
/// file version that the job produced, or another job that reused or read its result.
///
/// The rows are in the catalog's [Table#META], with the keys below after the prefix `job-index/`. A
/// *scope* is either all jobs or the jobs of one owner. In the code, it is an `Optional<String>`
/// that holds the owner's id, or is empty for all jobs. Job ids are stored with their bits
/// inverted, so that the newest job sorts first.
///
/// ```
/// | c | scope |        the number of jobs in each state
/// | a | scope | id |   one row for each job that has an owner, in that owner's scope
/// | o | scope | id |   one row for each job that has not ended
/// | u | id |           one row for each job that may be unused
/// | through |          the id of the oldest indexed job; empty once all jobs are indexed
/// ```
///
/// The scope of all jobs is the byte 00. An owner's scope is the byte 01, the length of the owner's
/// id in 4 bytes, and that id.
///
/// Every ended job without a descendant has a `u` row. A job also gets one whenever it loses a
/// descendant, even if it still has others, so a reader must check again.
///
/// After an upgrade to storage format 9, the existing jobs are added in batches, newest first. A
/// job counts as indexed if it is no older than the one in the `through` row, so once this has
/// begun, new jobs are indexed at once. The index isn't used for queries until it has all jobs.
final class JobIndex {
  /// The maximum number of older jobs indexed in one batch, because a batch delays the commands
  /// after it.
  static final int STEP_JOBS = 500;

  /// A batch also ends after this many inputs, because a job's row holds all of its inputs.
  private static final int STEP_INPUTS = 10_000;

  private static final byte[] NO_BYTES = {};

  /// The key of the `through` row. The row is missing before indexing starts, holds the row key of
  /// the oldest indexed job while indexing is in progress, and is empty once it is complete.
  private static final byte[] THROUGH = name("through");

  private static final byte[] UNUSED = name("u");

  private JobIndex() {}

  /// Indexes the next batch of older jobs, and returns them.
  ///
  /// @param tables the catalog's tables, with a buffer for the current command's changes
  static List<Job> indexNextBatch(Overlay tables) {
    List<Job> added = new ArrayList<>();
    byte[] oldestIndexedKey = tables.get(Table.META, THROUGH);
    if (oldestIndexedKey != null && oldestIndexedKey.length == 0) {
      return added;
    }
    try (CatalogView.RowCursor rows = tables.rows(Table.JOBS)) {
      rows.seek(oldestIndexedKey == null ? NO_BYTES : Keys.after(oldestIndexedKey));
      byte[] last = NO_BYTES;
      for (int jobs = 0, inputs = 0;
          rows.valid() && jobs < STEP_JOBS && inputs < STEP_INPUTS;
          jobs++) {
        Job job = RowCodec.job(rows.value());
        add(tables, job);
        added.add(job);
        inputs += job.spec().inputs().size();
        last = rows.key();
        rows.next();
      }
      tables.put(Table.META, THROUGH, rows.valid() ? last : NO_BYTES);
    }
    return added;
  }

  /// Indexes a new or changed job. Call this before the job's row is written, because it reads the
  /// old row to remove the job's old index entries.
  static void set(Overlay tables, Job job) {
    if (isIndexed(tables, job.id())) {
      new Rows(tables).job(job.id()).ifPresent(old -> remove(tables, old));
      add(tables, job);
    }
  }

  static void forget(Overlay tables, Job job) {
    if (isIndexed(tables, job.id())) {
      remove(tables, job);
    }
  }

  /// Removes a job from the list of jobs that may be unused. This is called when the job gains a
  /// descendant, and also by `remove`, which deletes all of a job's index rows.
  static void markUsed(Overlay tables, JobId id) {
    byte[] key = Keys.join(UNUSED, Keys.job(id));
    if (tables.get(Table.META, key) != null) {
      tables.remove(Table.META, key);
    }
  }

  /// Marks a job that has lost a descendant as possibly unused. Checking for other descendants here
  /// would make deleting a result with many files take quadratic time.
  static void markMaybeUnused(Overlay tables, JobId id) {
    if (isIndexed(tables, id)) {
      tables.put(Table.META, Keys.join(UNUSED, Keys.job(id)), NO_BYTES);
    }
  }

  /// Whether indexing has reached this job. A smaller key means a newer job.
  private static boolean isIndexed(CatalogView view, JobId id) {
    byte[] oldestIndexedKey = view.get(Table.META, THROUGH);
    return oldestIndexedKey != null
        && (oldestIndexedKey.length == 0
            || Arrays.compareUnsigned(Keys.job(id), oldestIndexedKey) <= 0);
  }

  private static boolean complete(CatalogView view) {
    byte[] oldestIndexedKey = view.get(Table.META, THROUGH);
    return oldestIndexedKey != null && oldestIndexedKey.length == 0;
  }

  private static void add(Overlay tables, Job job) {
    count(tables, job, 1);
    keys(job).forEach(key -> tables.put(Table.META, key, NO_BYTES));
    if (job.state().ended() && !new Rows(tables).hasDescendants(job.id())) {
      tables.put(Table.META, Keys.join(UNUSED, Keys.job(job.id())), NO_BYTES);
    }
  }

  private static void remove(Overlay tables, Job job) {
    count(tables, job, -1);
    keys(job).forEach(key -> tables.remove(Table.META, key));
    markUsed(tables, job.id());
  }

  private static void count(Overlay tables, Job job, int change) {
    for (Optional<String> scope : scopes(job)) {
      JobCounts counts = storedCounts(tables, scope).plus(job.state(), change);
      if (counts.equals(JobCounts.NONE)) {
        tables.remove(Table.META, prefix("c", scope));
      } else {
        tables.put(Table.META, prefix("c", scope), JobListCodec.write(counts));
      }
    }
  }

  /// Returns the keys of a job's `a` rows (all jobs of an owner) and `o` rows (unfinished jobs).
  private static List<byte[]> keys(Job job) {
    List<byte[]> keys = new ArrayList<>();
    for (Optional<String> scope : scopes(job)) {
      if (scope.isPresent()) {
        keys.add(Keys.join(prefix("a", scope), Keys.job(job.id())));
      }
      if (!job.state().ended()) {
        keys.add(Keys.join(prefix("o", scope), Keys.job(job.id())));
      }
    }
    return keys;
  }

  /// Returns the scope of all jobs, followed by the scope of the job's owner if it has one.
  private static List<Optional<String>> scopes(Job job) {
    Optional<String> owner = job.spec().owner().map(JobOwner::id);
    return owner.isEmpty() ? List.of(owner) : List.of(Optional.empty(), owner);
  }

  /// Counts the jobs of `owner`, or all jobs without one. Returns empty if the index is incomplete.
  static Optional<JobCounts> counts(CatalogView view, Optional<String> owner) {
    return complete(view) ? Optional.of(storedCounts(view, owner)) : Optional.empty();
  }

  private static JobCounts storedCounts(CatalogView view, Optional<String> owner) {
    byte[] row = view.get(Table.META, prefix("c", owner));
    return row == null ? JobCounts.NONE : JobListCodec.counts(row);
  }

  /// Finds the jobs that match a filter. Returns empty if the caller must scan the jobs table
  /// instead.
  static Optional<Page<Job>> find(CatalogView view, CatalogQuery.FindJobs find) {
    JobFilter filter = find.filter();
    if (filter.equals(JobFilter.ALL) || !complete(view)) {
      return Optional.empty();
    }
    JobCounts counts = storedCounts(view, filter.owner());
    return Optional.of(
        page(
            view,
            prefix(filter.unfinished() ? "o" : "a", filter.owner()),
            find.before(),
            find.limit(),
            filter.unfinished() ? counts.unfinished() : counts.total()));
  }

  /// Finds the jobs that may be unused. Returns empty if the caller must scan the jobs table
  /// instead.
  static Optional<Page<Job>> find(CatalogView view, CatalogQuery.FindUnusedJobs find) {
    return complete(view)
        ? Optional.of(page(view, UNUSED, find.before(), find.limit(), Long.MAX_VALUE))
        : Optional.empty();
  }

  /// Reads one page of the jobs that are indexed under `prefix`.
  ///
  /// @param before if present, only jobs older than this one are read
  /// @param rows the number of rows with this prefix, or `Long.MAX_VALUE` if it is unknown. Reading
  ///   stops there, because each finished job has left a deleted row (a tombstone) in storage, and
  ///   searching beyond the last live row would scan all of those
  private static Page<Job> page(
      CatalogView view, byte[] prefix, Optional<JobId> before, int limit, long rows) {
    Page.Filler<Job> page = new Page.Filler<>(limit);
    byte[] first = before.map(id -> Keys.after(Keys.join(prefix, Keys.job(id)))).orElse(prefix);
    try (CatalogView.RowCursor cursor = view.rowsBefore(Table.META, Keys.afterPrefix(prefix))) {
      for (long seen = 0; seen < rows; seen++) {
        if (seen == 0) {
          cursor.seek(first);
        } else {
          cursor.next();
        }
        if (!cursor.valid()) {
          break;
        }
        byte[] key = cursor.key();
        // The rest of the index key is the job's key. The job may be missing, because a `u` row can
        // be written for a version's producer that isn't in the catalog.
        byte[] row = view.get(Table.JOBS, Arrays.copyOfRange(key, prefix.length, key.length));
        if (row != null && !Queries.addJob(page, row)) {
          return page.full();
        }
      }
    }
    return page.last();
  }

  private static byte[] prefix(String kind, Optional<String> owner) {
    byte[] scope =
        owner
            .map(id -> id.getBytes(UTF_8))
            .map(id ->
                ByteBuffer.allocate(5 + id.length).put((byte) 1).putInt(id.length).put(id).array())
            .orElse(new byte[] {0});
    return Keys.join(name(kind), scope);
  }

  private static byte[] name(String rest) {
    return ("job-index/" + rest).getBytes(UTF_8);
  }
}
