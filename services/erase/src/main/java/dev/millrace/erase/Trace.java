package dev.millrace.erase;

import dev.millrace.content.ContentStore;
import dev.millrace.model.KeyScope;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.net.Catalog;
import dev.millrace.records.Versions;
import dev.millrace.wire.seal.MasterKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds everything derived from the files being erased. It repeatedly scans all versions and jobs
/// until no tracing rule finds anything new. It therefore needs no index, and also works for data
/// written by earlier releases. It changes nothing. Each instance is used once, by one thread.
final class Trace {
  private final Catalog catalog;
  private final MasterKeys keys;
  private final Optional<ContentStore> content;
  private final Subject subject;
  private final Findings findings;
  private final Origins origins;
  private final SameBytes sameBytes;
  private final List<KeyScope> unreadPrograms = new ArrayList<>();

  /// @param content empty if file contents can't be read, as during a restore
  /// @param mostVersions the limit above which the trace fails with `TOO_LARGE`
  Trace(
      Catalog catalog,
      MasterKeys keys,
      Optional<ContentStore> content,
      Subject subject,
      int mostVersions) {
    this.findings = new Findings(mostVersions);
    this.catalog = catalog;
    this.keys = keys;
    this.content = content;
    this.subject = subject;
    this.origins = new Origins(catalog);
    this.sameBytes = new SameBytes(new Versions(catalog), content, findings);
  }

  /// Returns the findings, to which the caller may add what it already knows before [#run].
  Findings findings() {
    return findings;
  }

  Origins origins() {
    return origins;
  }

  Stream<KeyScope> uncompared() {
    return Stream.concat(sameBytes.unreadable().stream(), unreadPrograms.stream());
  }

  void run() {
    var versions = new Versions(catalog);
    var evidence = new Evidence(findings, origins, sameBytes);
    var copies = new CopyTrace(findings, evidence);
    List<RecordChange> folders =
        content.stream()
            .flatMap(bytes -> new ShippedFolders(catalog, bytes).unnoted(unreadPrograms::add))
            .flatMap(List::stream)
            .toList();
    var renames = new RenameTrace(versions, subject, findings);
    do {
      // Finish scanning first, because the other rules assume that a source not found here no
      // longer exists.
      do {
        var _ = findings.takeChange();
        sameBytes.refresh();
        new VersionScan(catalog, keys, subject, findings, evidence).run();
      } while (findings.takeChange());
      copies.run(catalog);
      folders.forEach(record -> copies.follow(record.value().orElseThrow()));
      new JobTrace(catalog, subject, findings, evidence).run();
      content.ifPresent(bytes -> new SummaryTrace(versions, bytes, findings).run());
      renames.run();
    } while (findings.takeChange());
  }
}
