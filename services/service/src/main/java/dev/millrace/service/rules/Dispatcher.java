package dev.millrace.service.rules;

import static dev.millrace.records.Versions.unlessMissing;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;
import dev.millrace.content.QuotaCheck;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.quota.Quota;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.net.Catalog;
import dev.millrace.service.rules.Planner.Finding;
import dev.millrace.service.rules.Planner.Plan;
import dev.millrace.wire.FeatureFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Gives the queued files of a rule to jobs, and notes how these end. The id of a job is committed
/// with its files before it is submitted, so a process that takes over submits the same job. Not
/// thread-safe.
record Dispatcher(
    RuleParts parts,
    StoredRule rule,
    RuleLedger ledger,
    RuleAction action,
    Outputs outputs,
    Caller owner) {
  /// Bounds one step when many queued files need no job.
  private static final int ROUNDS = 200;

  /// A file fails when this many of its jobs have failed for no reason of a file, the last one with
  /// this file alone.
  private static final int SETBACKS = 3;

  /// After each setback, a file's next job is smaller by this factor. That finds a file which makes
  /// a whole job fail.
  private static final int SHRINKING = 10;

  /// Notes the outcomes of the jobs that have ended.
  void collect() {
    for (RuleProgress.Batch batch : ledger.progress().jobs()) {
      if (batch.submitted()) {
        Optional<JobInfo> job =
            unlessMissing(
                () -> parts.guard().jobs(owner).await(batch.job(), 0, Duration.ZERO).job());
        if (job.isEmpty()) {
          settle(batch.job(), ledger.files(batch.job()), file -> file.queued(0));
        } else if (job.get().state().ended()) {
          collect(job.get());
        }
      }
    }
  }

  private void collect(JobInfo job) {
    List<TrackedFile> files = ledger.files(job.id());
    Map<ObjectKey, ErrorMessage> failures =
        files.isEmpty() ? Map.of() : action.failures(job, files);
    settle(
        job.id(),
        files,
        file -> {
          ErrorMessage failure = failures.get(file.key());
          if (failure != null) {
            return file.failed(parts.records().storable(failure));
          }
          if (job.state() == JobState.SUCCEEDED) {
            return finished(file);
          }
          // The next job finds out which of the other files have got their outputs.
          return failures.isEmpty()
              ? setBack(
                  file, files.size(), new ErrorMessage(job.failure().orElse(""), job.errorInfo()))
              : file.queued(file.setbacks());
        });
  }

  private TrackedFile setBack(TrackedFile file, int filesOfJob, ErrorMessage why) {
    if (filesOfJob == 1
        && Quota.refused(why).isPresent()
        && parts.records().inForce(FeatureFormat.RELEASE_05)) {
      return file.waitingForRoom(parts.records().storable(why));
    }
    return filesOfJob == 1 && file.setbacks() + 1 >= SETBACKS
        ? file.failed(parts.records().storable(why))
        : file.queued(file.setbacks() + 1);
  }

  private void settle(JobId job, List<TrackedFile> files, UnaryOperator<TrackedFile> outcome) {
    ledger.apply(
        RuleParts.lookUp(
            files,
            file -> {
              TrackedFile after =
                  file.state() == TrackedFile.State.OUTDATED || !action.takes(file.input())
                      ? file.queued(0)
                      : outcome.apply(file);
              return new RuleLedger.Transition(file, withProducer(file, after));
            }));
    ledger.commit(ledger.progress().without(job));
  }

  /// A job that has failed, or whose input has changed, may still have written an output.
  private TrackedFile withProducer(TrackedFile before, TrackedFile after) {
    return after.state() == TrackedFile.State.DONE || !action.takes(after.input())
        ? after
        : after.seen(after.version(), outputs.claim(before).producer());
  }

  /// The balancer leaves the files of an earlier job that had another name or another owner.
  private TrackedFile finished(TrackedFile file) {
    TrackedFile claimed = outputs.claim(file.done());
    if (file.producer().isPresent()
        && !file.producer().equals(claimed.producer())
        && outputs.areFolders()) {
      outputs.delete(file, parts.engine().files());
    }
    return claimed;
  }

  /// Queues the files whose results a quota has refused, as far as these fit, and likewise the
  /// summary. Returns a refusal that still holds. Files with smaller results are not held up
  /// meanwhile.
  Optional<ErrorMessage> resumeRefused() {
    List<TrackedFile> waiting =
        ledger.progress().lacksRoom()
            ? ledger.files(TrackedFile.State.INCOMPLETE).filter(TrackedFile::lacksRoom).toList()
            : List.of();
    Optional<ErrorMessage> ofSummary = new CohortWriter(parts, rule).refusal(ledger.progress());
    if (waiting.isEmpty() && ofSummary.isEmpty()) {
      return Optional.empty();
    }
    StorageUse room = QuotaCheck.room(parts.catalog(), rule.definition().outputBucket());
    Predicate<ErrorMessage> fits = why -> Quota.refused(why).orElseThrow().fitsInto(room);
    ledger.apply(
        waiting.stream()
            .filter(file -> fits.test(file.error()))
            .map(file -> new RuleLedger.Transition(file, file.changed()))
            .toList());
    if (ofSummary.filter(fits).isPresent()) {
      ledger.commit(ledger.progress().withCohortDue());
    }
    return Stream.concat(waiting.stream().map(TrackedFile::error), ofSummary.stream())
        .filter(fits.negate())
        .findFirst();
  }

  /// Starts jobs while there are queued files and room.
  void dispatch() {
    for (RuleProgress.Batch batch : ledger.progress().jobs()) {
      if (!batch.submitted()) {
        action.check();
        ledger.commit(ledger.progress()); // Stops a process that still adds files to the job.
        submit(batch.job(), ledger.files(batch.job()));
      }
    }
    endQuietTimes();
    for (int round = 0;
        round < ROUNDS && ledger.progress().jobs().size() < action.mostJobs();
        round++) {
      List<TrackedFile> next = nextFiles();
      if (next.isEmpty()) {
        return;
      }
      // A program that is gone blocks the rule here, and fails no file.
      var _ = outputs.areFolders();
      List<Plan> plans = new Planner(parts, rule, ledger, action, outputs).plan(next);
      List<TrackedFile> moved =
          plans.stream().filter(plan -> plan.finding() == Finding.MOVED).map(Plan::queued).toList();
      if (!moved.isEmpty()) {
        var _ = new Relocation(parts, action, outputs, owner).follow(moved);
        continue;
      }
      note(plans);
      if (rule.options().prune()) {
        plans.stream()
            .filter(
                plan -> plan.finding() == Finding.DELETED && plan.queued().producer().isPresent())
            .filter(plan -> !outputs.wasMovedOut(plan.queued()))
            .forEach(plan -> outputs.delete(plan.queued(), parts.guard().files(owner)));
      }
      ledger.apply(
          plans.stream()
              .filter(plan -> !plan.needsJob())
              .map(plan -> new RuleLedger.Transition(Optional.of(plan.queued()), plan.planned()))
              .toList());
      // An empty file would share the task of another file, and make that fail too.
      plans.stream()
          .filter(Plan::needsJob)
          .collect(Collectors.groupingBy(Plan::finding))
          .values()
          .forEach(this::start);
      requeueCompanions(plans);
    }
  }

  /// This is called before the files are stored, so that no file waits without an end.
  private void note(List<Plan> plans) {
    RuleProgress before = ledger.progress();
    RuleProgress after =
        before
            .withQuiet(
                Stream.concat(
                        before.quietMillis().stream(),
                        plans.stream()
                            .flatMap(
                                plan -> plan.planned().flatMap(TrackedFile::quietMillis).stream()))
                    .min(Long::compare))
            .leavingResults(
                before.leavesResults()
                    || plans.stream().anyMatch(plan -> plan.finding() == Finding.RESULT));
    if (!after.equals(before)) {
      ledger.commit(after);
    }
  }

  private void endQuietTimes() {
    long now = parts.clock().currentMillis();
    if (ledger.progress().quietMillis().filter(end -> end <= now).isPresent()) {
      ledger
          .files(TrackedFile.State.INCOMPLETE)
          .filter(file -> file.quietMillis().filter(end -> end <= now).isPresent())
          .map(file -> new RuleLedger.Transition(file, file.changed()))
          .gather(Gatherers.windowFixed(Limits.PAGE_ENTRIES))
          .forEach(ledger::apply);
      ledger.commit(
          ledger
              .progress()
              .withQuiet(
                  ledger
                      .files(TrackedFile.State.INCOMPLETE)
                      .flatMap(file -> file.quietMillis().stream())
                      .min(Long::compare)));
    }
  }

  /// A companion that came first may have been taken for an input. Its next plan drops it.
  private void requeueCompanions(List<Plan> plans) {
    ledger.apply(
        plans.stream()
            .flatMap(plan -> plan.planned().stream())
            .flatMap(file -> file.companions().stream())
            .filter(action::takes)
            .distinct()
            .flatMap(key -> ledger.file(key).stream())
            .map(file -> new RuleLedger.Transition(file, file.changed()))
            .toList());
  }

  private List<TrackedFile> nextFiles() {
    int setbacks = ledger.firstQueued().map(TrackedFile::setbacks).orElse(0);
    long most = Math.max(1, (long) (action.mostFiles() / Math.pow(SHRINKING, setbacks)));
    return most == 1
        ? ledger.firstQueued().stream().toList()
        : ledger
            .files(TrackedFile.State.QUEUED)
            .limit(most)
            .filter(file -> file.setbacks() == setbacks)
            .toList();
  }

  private void start(List<Plan> plans) {
    QuotaCheck.requireRoom(
        parts.catalog(), rule.definition().outputBucket(), () -> StorageUse.ofVersions(1, 1));
    var job = new JobId(parts.ids().timeOrdered());
    ledger.commit(ledger.progress().with(new RuleProgress.Batch(job, false)));
    var transitions =
        plans.stream()
            .map(plan ->
                new RuleLedger.Transition(plan.queued(), plan.planned().orElseThrow().running(job)))
            .toList();
    ledger.apply(transitions);
    submit(job, transitions.stream().flatMap(it -> it.after().stream()).toList());
  }

  private void submit(JobId job, List<TrackedFile> files) {
    try {
      if (!files.isEmpty()) {
        action.submit(job, files);
      }
    } catch (MillraceException e) {
      if (mayPass(e)) {
        throw e;
      }
      action.check();
      settle(job, files, file -> setBack(file, files.size(), ErrorMessage.of(e)));
      return;
    }
    ledger.commit(ledger.progress().with(new RuleProgress.Batch(job, true)));
  }

  static boolean mayPass(MillraceException failure) {
    ErrorCode.Kind kind = failure.code().kind();
    return Catalog.inDoubt(failure)
        || (kind != ErrorCode.Kind.USER && kind != ErrorCode.Kind.CORRUPT);
  }
}
