package dev.millrace.console.live;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Millrace;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.live.Snapshots.Snapshot;
import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.model.task.JobHistory;
import java.util.Optional;
import java.util.function.Function;

/// Provides the data for pages that update themselves, from shared snapshots that are at most one
/// tick old. Thread-safe.
public final class LiveData {
  private final Clock clock;
  private final Snapshots<JobList> jobs;
  private final Snapshots<StoreState> store;
  private final Snapshots<JobHistory> histories;

  public LiveData(Clock clock) {
    this.clock = clock;
    this.jobs = new Snapshots<>(clock);
    this.store = new Snapshots<>(clock);
    this.histories = new Snapshots<>(clock);
  }

  public JobList jobs(ConsoleRequest request) {
    return jobsSnapshot(request).await();
  }

  /// Makes the next call list all jobs, because the viewer may have started or changed one.
  public void forgetJobs(ConsoleRequest request) {
    jobs.forget(request.caller(), "");
  }

  public StoreState store(ConsoleRequest request) {
    return storeSnapshot(request).await();
  }

  /// Returns a function that gives the display names of nodes. If the machines' state is
  /// unavailable, names are derived from node IDs.
  public Function<NodeId, String> names(ConsoleRequest request) {
    Snapshot<StoreState> snapshot = storeSnapshot(request);
    try {
      return snapshot.latest().orElseGet(snapshot::await)::name;
    } catch (MillraceException e) {
      return StoreState::unnamed;
    }
  }

  /// Returns the first page of a running job's attempts.
  public JobHistory history(ConsoleRequest request, JobId id) {
    Millrace millrace = request.millrace();
    return histories
        .of(request.caller(), id.toString(), _ -> millrace.jobs().pieces(id, 0))
        .await();
  }

  /// Returns the JSON data for an event, without waiting. It has a digest for each topic, or null
  /// for a topic that can't be read. The result is empty while a topic is being read for the first
  /// time.
  Optional<String> digests(ConsoleRequest request) {
    Snapshot<JobList> list = jobsSnapshot(request);
    Snapshot<StoreState> state = storeSnapshot(request);
    Optional<Object> first =
        list.failed() ? Optional.of("null") : list.latest().map(JobList::digest);
    Optional<Object> second =
        state.failed() ? Optional.of("null") : state.latest().map(StoreState::digest);
    return first.flatMap(one -> second.map(two -> "{\"jobs\":" + one + ",\"store\":" + two + "}"));
  }

  private Snapshot<JobList> jobsSnapshot(ConsoleRequest request) {
    Millrace millrace = request.millrace();
    return jobs.of(request.caller(), "", previous -> JobList.read(millrace, clock, previous));
  }

  private Snapshot<StoreState> storeSnapshot(ConsoleRequest request) {
    Millrace millrace = request.millrace();
    boolean administrator = request.caller().administrator();
    return store.of(
        request.caller(),
        "",
        previous -> StoreState.read(millrace, administrator, clock.nanoTime(), previous));
  }
}
