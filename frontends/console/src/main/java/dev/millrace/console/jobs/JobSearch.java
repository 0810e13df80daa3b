package dev.millrace.console.jobs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.client.operation.AttentionOperations;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.JobFindings;
import dev.millrace.console.frame.Url;
import dev.millrace.console.live.JobList;
import dev.millrace.console.live.LiveData;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.catalog.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The job list, with the filters in the request's query applied.
///
/// The newest jobs come from the shared live snapshot. A search reads the catalog instead, a
/// limited number of jobs at a time.
///
/// @param state `active`, `done`, `failed`, `cancelled`, or empty for all
/// @param text words that must all occur in a job's program, inputs, result, owner or id
/// @param mine whether only the caller's own jobs are listed
/// @param live whether the list is the unfiltered one, which updates itself
/// @param older the address that continues the list or the search
public record JobSearch(
    String state, String text, boolean mine, boolean live, JobList list, Optional<String> older) {
  private static final int SEARCHED_JOBS = 1000;
  private static final int SEARCHED_INPUTS = 20;

  static JobSearch read(ConsoleRequest request, LiveData data) {
    Form query = request.query();
    String state = query.text("state");
    String text = query.text("q").strip();
    boolean mine = query.optional("mine").isPresent();
    Optional<JobId> before = query.optional("before").map(JobId::parse);
    String url = Url.of("/jobs", "state", state, "q", text, "mine", mine ? "on" : "");
    JobList newest = data.jobs(request);
    if (state.isEmpty() && text.isEmpty() && !mine && before.isEmpty()) {
      // Active jobs are listed whatever their age, so only an ended job marks the position.
      Optional<JobId> last =
          newest.jobs().stream()
              .filter(it -> it.job().state().ended())
              .map(it -> it.job().id())
              .min(Comparator.naturalOrder());
      boolean more = newest.counts().total() > newest.jobs().size();
      return new JobSearch(
          state,
          text,
          mine,
          true,
          newest,
          more ? last.map(it -> Url.of(url, "before", it)) : Optional.empty());
    }
    var filter =
        new JobFilter(
            mine ? Optional.of(request.caller().id()) : Optional.empty(), state.equals("active"));
    Page<JobProgress> page = request.jobs().list(filter, before, SEARCHED_JOBS);
    List<JobProgress> found =
        page.entries().stream()
            .filter(it -> hasState(request, it, state) && contains(request, it, text))
            .limit(JobList.MAX_JOBS)
            .toList();
    Optional<JobProgress> last =
        found.size() == JobList.MAX_JOBS
            ? Optional.of(found.getLast())
            : !page.last() ? Optional.of(page.entries().getLast()) : Optional.empty();
    return new JobSearch(
        state,
        text,
        mine,
        false,
        JobList.of(request.millrace(), found, newest.counts()),
        last.map(it -> Url.of(url, "before", it.job().id())));
  }

  /// Uses the state that the list shows, so an analysis that couldn't read its file has failed.
  private static boolean hasState(ConsoleRequest request, JobProgress job, String state) {
    if (!state.equals("done") && !state.equals("failed")) {
      return !state.equals("cancelled") || job.job().state() == JobState.CANCELLED;
    }
    var summary =
        new JobSummary(
            job,
            JobFindings.of(request.millrace(), job.job()).map(AttentionOperations.Finding::state));
    return state.equals("failed")
        ? summary.failed()
        : job.job().state() == JobState.SUCCEEDED && !summary.failed();
  }

  /// The inputs are looked up only for words that the rest of the job doesn't contain.
  private static boolean contains(ConsoleRequest request, JobProgress job, String text) {
    var summary = new JobSummary(job, Optional.empty());
    List<String> missing = new ArrayList<>(List.of(lower(text).split("\\s+", -1)));
    missing.removeIf(
        lower(
                String.join(
                    "\n",
                    summary.title(),
                    job.job().spec().program().displayName(),
                    summary.output().map(Location::toString).orElse(""),
                    summary.owner(),
                    summary.run().orElse(""),
                    job.job().id().toString()))
            ::contains);
    return missing.isEmpty() || missing.stream().allMatch(inputs(request, job)::contains);
  }

  private static String inputs(ConsoleRequest request, JobProgress job) {
    return Failures.emptyOn(
            ErrorCode.NO_SUCH_JOB, () -> request.jobs().explain(job.job().id(), SEARCHED_INPUTS))
        .stream()
        .flatMap(it -> it.inputs().stream())
        .flatMap(it -> Stream.of(it.label(), Location.of(it.ref()).toString()))
        .map(JobSearch::lower)
        .collect(Collectors.joining("\n"));
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
