package dev.millrace.service.erase;

import dev.millrace.base.IdSource;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.client.operation.EraseOperations.Item;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.VersionId;
import dev.millrace.net.Catalog;
import dev.millrace.records.Versions;
import dev.millrace.service.analyses.FileAnalyses;
import dev.millrace.service.analyses.FileAnalyses.FileAnalysis;
import dev.millrace.service.links.FileLinks;
import dev.millrace.service.links.FileLinks.FileLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What an erasure does with the findings of a [Trace].
///
/// @param versions those that are destroyed
/// @param locked those that would be, but for their locks
/// @param apart those of the groups that were not asked for, and the untraced ones
/// @param jobs those that are stopped and redacted, and forgotten when no result of them stays
/// @param liveElsewhere the current versions of people's files outside the named scopes
record ErasePlan(
    List<TracedVersion> versions,
    List<TracedVersion> locked,
    List<TracedVersion> apart,
    List<TracedJob> jobs,
    List<FileAnalysis> analyses,
    List<FileLink> links,
    Set<VersionId> liveElsewhere) {
  /// @param named the scopes whose links end, whatever they lead to
  static ErasePlan of(
      Catalog catalog,
      Subject subject,
      List<KeyScope> named,
      Findings findings,
      Group upTo,
      long nowMillis) {
    Map<Boolean, List<TracedVersion>> byWanted =
        findings.existing().stream()
            .collect(Collectors.partitioningBy(it -> it.lead().group().within(upTo)));
    List<TracedVersion> wanted = byWanted.getOrDefault(true, List.of());
    Predicate<TracedVersion> isLocked = it -> findings.lockOf(it).holds(nowMillis, false);
    List<FileAnalysis> analyses =
        new FileAnalyses(catalog)
            .all()
            .filter(one -> {
              long millis = startMillis(catalog, one, nowMillis);
              return isNamed(catalog, subject, one.result(), millis)
                  || findings
                      .job(one.job())
                      .map(job -> job.whole().group().within(upTo))
                      .orElseGet(() -> isNamed(catalog, subject, one.mainFile(), millis));
            })
            .toList();
    Stream<FileLink> byName =
        new FileLinks(catalog)
            .within(named).stream()
                .filter(link -> subject.names(link.scope(), link.createdMillis()));
    return new ErasePlan(
        wanted.stream().filter(isLocked.negate()).toList(),
        wanted.stream().filter(isLocked).toList(),
        byWanted.getOrDefault(false, List.of()),
        findings.jobs().stream().filter(job -> job.closest().group().within(upTo)).toList(),
        analyses,
        Stream.concat(byName, linksTo(catalog, wanted)).distinct().toList(),
        findings.existing().stream()
            .filter(it -> !it.bucket().system() && !it.name().folder())
            .filter(it ->
                !named.isEmpty() && named.stream().noneMatch(scope -> scope.covers(it.name())))
            .filter(it ->
                new Versions(catalog)
                    .current(it.name())
                    .anyMatch(now -> now.version().equals(it.id())))
            .map(TracedVersion::id)
            .collect(Collectors.toSet()));
  }

  /// In an earlier state, the name may be that of a file that was moved away later.
  private static boolean isNamed(Catalog catalog, Subject subject, KeyScope scope, long millis) {
    var versions = new Versions(catalog);
    return subject.names(scope, millis)
        && versions
            .current(scope)
            .limit(1)
            .flatMap(file -> versions.find(file.in(scope.bucket())).stream())
            .allMatch(file ->
                subject.derivation(file).isPresent() || !subject.names(scope, file.storedMillis()));
  }

  /// Ids stay ahead after a clock was. The date of the result then stands for that of the job.
  private static long startMillis(Catalog catalog, FileAnalysis analysis, long nowMillis) {
    long millis = IdSource.millis(analysis.job().value());
    return millis <= nowMillis
        ? millis
        : new Versions(catalog)
            .current(analysis.result())
            .limit(1)
            .mapToLong(Listed::storedMillis)
            .reduce(millis, Math::min);
  }

  /// Returns a plan that also destroys these locked versions.
  ErasePlan including(List<TracedVersion> unlocked) {
    List<TracedVersion> all = Stream.concat(versions.stream(), unlocked.stream()).toList();
    return new ErasePlan(all, List.of(), apart, jobs, analyses, links, liveElsewhere);
  }

  /// A link to a name ends when the last version of that name is among these.
  private static Stream<FileLink> linksTo(Catalog catalog, List<TracedVersion> versions) {
    Set<VersionId> ids = versions.stream().map(TracedVersion::id).collect(Collectors.toSet());
    return new FileLinks(catalog)
            .to(
                versions.stream()
                    .map(TracedVersion::name)
                    .filter(name -> !name.folder())
                    .distinct()
                    .toList())
            .stream()
            .filter(link ->
                link.version()
                    .or(() ->
                        new Versions(catalog)
                            .list(link.scope(), true, Optional.empty())
                            .filter(it -> !it.deleteMarker())
                            .map(Listed::version)
                            .findFirst())
                    .filter(ids::contains)
                    .isPresent());
  }

  /// All that is destroyed.
  List<Item> items() {
    List<Item> items = new ArrayList<>(items(versions));
    jobs.forEach(job ->
        items.add(
            new Item(
                "job",
                job.id().toString(),
                Optional.empty(),
                0,
                job.closest().group().listed(),
                "it read "
                    + job.closest().reason()
                    + ", so it is stopped and its messages are deleted")));
    analyses.forEach(one ->
        items.add(item("analysis", one.result().toString(), "the analysis of " + one.mainFile())));
    links.forEach(link -> items.add(item("link", link.id(), "a link to " + link.scope())));
    return items;
  }

  List<Item> items(List<TracedVersion> some) {
    return some.stream().filter(it -> !it.untraced()).map(this::item).toList();
  }

  private Item item(TracedVersion version) {
    return new Item(
        "version",
        version.name().toString(),
        Optional.of(version.id()),
        version.content().sizeBytes(),
        version.lead().group().listed(),
        version.lead().reason(),
        liveElsewhere.contains(version.id()));
  }

  static Item item(String kind, String name, String reason) {
    return new Item(kind, name, Optional.empty(), 0, Group.OWN, reason);
  }
}
