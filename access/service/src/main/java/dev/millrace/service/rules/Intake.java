package dev.millrace.service.rules;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.service.feed.Feed;
import dev.millrace.service.records.Row;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Queues the files that have changed. It learns of them from the feed, and from a listing where
/// the feed does not reach back far enough. Queueing a file twice does no harm. Not thread-safe.
record Intake(RuleParts parts, StoredRule rule, RuleLedger ledger, RuleAction action) {
  /// Of the feed and of the listing in one step, so that jobs start while a backlog is read.
  private static final int PAGES = 10;

  void run() {
    Feed feed = parts.feed(rule);
    int pages = 0;
    while (pages < PAGES && readPage(feed)) {
      pages++;
    }
    if (pages > 0) {
      feed.trim();
    }
    for (int page = 0; page < PAGES && ledger.progress().scanAfter().isPresent(); page++) {
      scanPage(ledger.progress().scanAfter().orElseThrow());
    }
  }

  /// @return whether there was one
  private boolean readPage(Feed feed) {
    Row<Long> cursor =
        feed.cursor(rule.subscriber())
            .orElseThrow(() ->
                new MillraceException(
                    ErrorCode.NO_SUCH_RECORD,
                    "rule: its removal is not finished: run 'millrace rules rm "
                        + rule.name()
                        + "'"));
    Feed.Batch batch = feed.read(cursor.value(), Limits.PAGE_ENTRIES);
    if (batch.end() == cursor.value()) {
      return false;
    }
    String folder = rule.scope().input().path();
    Set<ObjectKey> keys = new LinkedHashSet<>();
    batch.entries().stream()
        .filter(entry -> entry.key().value().startsWith(folder))
        .forEach(entry -> keys.add(entry.key()));
    if (action.hasSets()) {
      RuleParts.lookUp(keys, key -> ledger.dependents(key).toList()).forEach(keys::addAll);
    }
    queue(keys);
    ledger.commit(
        batch.missed() > 0 ? ledger.progress().rescanning() : ledger.progress(),
        List.of(Feed.advance(cursor, batch.end())));
    return true;
  }

  /// The files that the rule knows are included, because they may have been deleted.
  private void scanPage(String after) {
    Stream<ObjectKey> listed =
        parts
            .versions()
            .list(rule.scope().input(), false, Optional.of(after).filter(key -> !key.isEmpty()))
            .map(Listed::key);
    Stream<ObjectKey> known = ledger.filesAfter(after).map(TrackedFile::key);
    List<ObjectKey> keys =
        Stream.concat(listed.limit(Limits.PAGE_ENTRIES), known.limit(Limits.PAGE_ENTRIES))
            .distinct()
            .sorted(Comparator.comparing(ObjectKey::utf8, Arrays::compareUnsigned))
            .limit(Limits.PAGE_ENTRIES)
            .toList();
    queue(keys);
    ledger.commit(
        ledger
            .progress()
            .withScan(
                keys.size() < Limits.PAGE_ENTRIES
                    ? Optional.empty()
                    : Optional.of(keys.getLast().value())));
  }

  private void queue(Collection<ObjectKey> keys) {
    ledger.apply(
        RuleParts.lookUp(
            keys.stream().filter(action::takes).toList(),
            key -> {
              Optional<TrackedFile> known = ledger.file(key);
              return new RuleLedger.Transition(
                  known, Optional.of(known.map(TrackedFile::changed).orElse(TrackedFile.of(key))));
            }));
  }
}
