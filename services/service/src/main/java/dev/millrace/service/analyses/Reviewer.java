package dev.millrace.service.analyses;

import static dev.millrace.records.Versions.unlessMissing;

import dev.millrace.analysis.run.Analyses;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Millrace;
import dev.millrace.model.JobState;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Catalog;
import dev.millrace.net.duty.DutyRun;
import dev.millrace.records.FileIndex;
import dev.millrace.records.Records;
import dev.millrace.records.Row;
import dev.millrace.service.analyses.Review.Message;
import dev.millrace.service.analyses.Review.Standing;
import dev.millrace.wire.FeatureFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Notes in the record of each ended analysis whether it needs a person. Thread-safe. See decision
/// 156.
public final class Reviewer {
  /// An analysis of an earlier release, or one without its result, is closed at this age.
  private static final Duration RECENT = Duration.ofDays(30);

  /// The most records that one step reads.
  private static final int STEP_RECORDS = 200;

  /// The key of the entry of the index that says that every analysis has a review.
  private static final String COMPLETE = "#reviewed";

  private static final int TEXT_CHARACTERS = 400;

  private final Records records;
  private final FileAnalyses analyses;
  private final Millrace engine;
  private final Supplier<Optional<String>> publicUrl;
  private final Clock clock;

  /// Where the next step goes on among the pending analyses, and among those of earlier releases.
  private volatile Optional<String> pendingAfter = Optional.empty();

  private volatile Optional<String> earlierAfter = Optional.empty();

  /// @param engine without a check of rights
  /// @param publicUrl of this gateway; absent while it does not listen
  public Reviewer(
      Catalog catalog, Millrace engine, Supplier<Optional<String>> publicUrl, Clock clock) {
    this.records = new Records(catalog);
    this.analyses = new FileAnalyses(catalog);
    this.engine = engine;
    this.publicUrl = publicUrl;
    this.clock = clock;
  }

  /// One step of the duty `findings`.
  public void step() {
    if (!records.any(StoredAnalysis.KIND, "")) {
      DutyRun.idleUntilCatalogChanges();
      return;
    }
    if (!records.any(StoredAnalysis.BY_FILE, COMPLETE) && records.inForce(FeatureFormat.MOVES)) {
      enterEarlier();
    }
    var page =
        records.list(
            StoredAnalysis.BY_FILE,
            StoredAnalysis.openTerm(Standing.PENDING),
            pendingAfter,
            STEP_RECORDS);
    pendingAfter = next(page);
    for (String key : page.entries().stream().map(it -> it.value().key()).distinct().toList()) {
      try {
        records
            .get(StoredAnalysis.KIND, key)
            .ifPresent(row -> {
              var _ = review(row);
            });
      } catch (MillraceException e) {
        DutyRun.failed(e);
      }
    }
  }

  private void enterEarlier() {
    var page = records.list(StoredAnalysis.KIND, "", earlierAfter, STEP_RECORDS);
    boolean all = true;
    for (Row<StoredAnalysis> row : page.entries()) {
      if (row.value().review().isEmpty()) {
        all &=
            analyses.store(
                row, row.value().with(isRecent(row.value()) ? Review.PENDING : Review.CLOSED));
      }
    }
    if (all) {
      earlierAfter = next(page);
      if (page.last()) {
        records.change(StoredAnalysis.BY_FILE.put(COMPLETE, new FileIndex.Entry("")));
      }
    }
  }

  private static Optional<String> next(Page<? extends Row<?>> page) {
    return page.last() ? Optional.empty() : Optional.of(page.entries().getLast().key());
  }

  private boolean isRecent(StoredAnalysis analysis) {
    return clock.currentMillis() - analysis.startedMillis() < RECENT.toMillis();
  }

  /// Reads the job and the report, and notes what has changed. Absent until the job has ended.
  Optional<Verdict> review(Row<StoredAnalysis> row) {
    StoredAnalysis analysis = row.value();
    Optional<Verdict> verdict = verdict(analysis);
    analysis
        .review()
        .filter(before -> before.standing() != Standing.CLOSED)
        .flatMap(before -> after(analysis, before, verdict).filter(it -> !it.equals(before)))
        .ifPresent(after -> {
          var _ = analyses.store(row, analysis.with(after));
        });
    return verdict;
  }

  /// Closes an old analysis whose result is deleted. A recent one may come back out of the trash.
  void noteMissing(Row<StoredAnalysis> row) {
    if (!isRecent(row.value())) {
      var _ = analyses.store(row, row.value().with(Review.CLOSED));
    }
  }

  /// Returns the next state of a review, or nothing while a message lacks the address for its link.
  private Optional<Review> after(
      StoredAnalysis analysis, Review before, Optional<Verdict> verdict) {
    Standing standing = verdict.map(Verdict::standing).orElse(Standing.PENDING);
    double priority = verdict.map(Verdict::priority).orElse(0.0);
    Optional<Review.Earlier> known =
        before.earlier().filter(earlier -> verdict.filter(earlier::covers).isPresent());
    if (known.isPresent()) {
      return Optional.of(
          new Review(standing, priority, before.seen().or(known.get()::seen), Optional.empty()));
    }
    var after =
        new Review(
            standing,
            priority,
            before.standing() == standing || before.standing() == Standing.PENDING
                ? before.seen()
                : Optional.empty(),
            standing == Standing.CLOSED ? Optional.empty() : before.message(),
            verdict.isEmpty() ? before.earlier() : Optional.empty());
    if (verdict.isEmpty() || after.message().isEmpty() || standing == before.standing()) {
      return Optional.of(after);
    }
    Message asked = after.message().get();
    String details =
        Text.printable(analysis.input(0) + ": " + verdict.get().text(), TEXT_CHARACTERS);
    return publicUrl
        .get()
        .map(origin ->
            after.with(
                Optional.of(
                    new Message(
                        asked.rule(), origin, asked.details().map(_ -> details), List.of()))));
  }

  private Optional<Verdict> verdict(StoredAnalysis analysis) {
    return switch (state(analysis)) {
      case ACCEPTED, RUNNING -> Optional.empty();
      case FAILED -> Optional.of(Verdict.failed("its job has failed"));
      case CANCELLED -> Optional.of(Verdict.failed("its job was cancelled"));
      case SUCCEEDED -> Optional.of(ofReport(analysis));
    };
  }

  /// A job that is forgotten counts as one that has succeeded.
  JobState state(StoredAnalysis analysis) {
    return unlessMissing(() -> engine.jobs().progress(analysis.job()).job().state())
        .orElse(JobState.SUCCEEDED);
  }

  private Verdict ofReport(StoredAnalysis analysis) {
    try {
      return analyses.hasResult(analysis, analysis.result())
          ? Verdict.of(Analyses.report(engine.files(), analysis.bucket(), analysis.path().value()))
          : Verdict.failed("its report was deleted or replaced");
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER && e.code().kind() != ErrorCode.Kind.CORRUPT) {
        throw e;
      }
      return Verdict.failed("its report can't be read");
    }
  }
}
