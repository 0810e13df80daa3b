package dev.millrace.erase;

import dev.millrace.base.Id128;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.content.erased.Marks;
import dev.millrace.model.VersionId;
import dev.millrace.records.Versions;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Builds the [Marks] that let a restore repeat one round of an erasure, sparing the same items
/// that the round spared.
final class ErasureMarks {
  private final Map<Id128, Long> marks = new HashMap<>();
  private final EraseOrder order;

  private ErasureMarks(EraseOrder order) {
    this.order = order;
  }

  static ErasedList of(EraseParts parts, Eraser.Round round) {
    var marks = new ErasureMarks(round.named().order());
    marks.ofNames(round.named().former(), round.trace().findings());
    marks.ofPlan(parts, round.plan());
    return new ErasedList(marks.marks);
  }

  private void mark(Id128 mark) {
    marks.put(mark, order.storedUntilMillis());
  }

  /// Marks names and versions. In an earlier state of the catalog, the erased files have their
  /// former names, and other files may have the target's names.
  private void ofNames(FormerNames former, Findings findings) {
    former.formerNames().forEach((name, millis) -> marks.put(Marks.name(name), millis));
    mark(Marks.name(order.target()));
    order.except().forEach(scope -> mark(Marks.spared(Marks.name(scope))));
    findings.sparedVersions().forEach(this::spare);
    Stream.concat(former.foreign().stream(), former.renamedAway().stream())
        .forEach(id -> mark(Marks.moved(id)));

    Stream.concat(former.own().stream(), findings.gone(order.upTo()))
        .filter(id -> !findings.has(id))
        .forEach(id -> mark(Marks.version(id)));
    if (order.upTo() != Group.OWN) {
      mark(Marks.withMixed(order.storedUntilMillis()));
    }
  }

  private void ofPlan(EraseParts parts, ErasePlan plan) {
    Stream.concat(plan.locked().stream(), plan.apart().stream()).forEach(it -> spare(it.id()));
    plan.jobs().stream()
        .filter(job -> job.outputs().isEmpty() && job.whole().group().within(order.upTo()))
        .forEach(job -> mark(Marks.job(job.id())));
    for (TracedVersion version : plan.versions()) {
      mark(Marks.version(version.id()));
      mark(Id128.parse(version.storage()));
      if (version.producer().isEmpty() && version.content().sizeBytes() > 0) {
        mark(Marks.localInput(version.content()));
        if (version.content().opaque()) {
          new Versions(parts.catalog())
              .find(version.ref())
              .ifPresent(it -> mark(Marks.parts(it, parts.keys())));
        }
      }
    }
  }

  private void spare(VersionId id) {
    mark(Marks.spared(Marks.version(id)));
  }
}
