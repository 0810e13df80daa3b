package dev.millrace.balancer.admission;

import dev.millrace.balancer.admission.InputParts.Prefixed;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Jobs.PrefixInput;
import dev.millrace.model.KeySelection;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.NotFoundErrors;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.wire.task.ResultKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Expands input prefixes into the objects that they match. Thread-safe.
final class Prefixes {
  private final Catalog catalog;
  private final int maxInputs;

  /// @param maxInputs the maximum number of objects that one prefix may match
  Prefixes(Catalog catalog, int maxInputs) {
    this.catalog = catalog;
    this.maxInputs = maxInputs;
  }

  /// Lists the current versions of the objects under a prefix.
  ///
  /// @param includeFolderMarkers whether folder markers (objects that only stand for a folder)
  ///   count as inputs
  /// @param mayBeEmpty whether it is acceptable for nothing to match
  /// @throws MillraceException NO_SUCH_BUCKET; NO_SUCH_KEY if nothing matches; INVALID_ARGUMENT if
  ///   too many objects match
  Prefixed list(
      PrefixInput prefix,
      boolean includeFolderMarkers,
      boolean mayBeEmpty,
      InputVersionCache versionCache) {
    List<ObjectRef> refs = refs(prefix, includeFolderMarkers, versionCache);
    if (refs.isEmpty() && !mayBeEmpty) {
      throw noMatchError(prefix);
    }
    return new Prefixed(
        prefix,
        ResultKey.prefix(
            prefix.bucket(), prefix.prefix(), prefix.labelHead(), ResultKey.listed(refs)),
        refs);
  }

  private List<ObjectRef> refs(
      PrefixInput prefix, boolean includeFolderMarkers, InputVersionCache versionCache) {
    List<ObjectRef> refs = new ArrayList<>();
    Optional<ListRequest> next = Optional.of(ListRequest.all(prefix.bucket(), prefix.prefix()));
    while (next.isPresent()) {
      ListRequest request = next.get();
      ListPage page = catalog.query(new CatalogQuery.ListObjects(request));
      for (Listed listed : page.entries()) {
        if (prefix.only().isPresent() && !prefix.only().get().selects(listed.key().value())) {
          continue;
        }
        if (includeFolderMarkers || !listed.folderMarker()) {
          refs.add(versionCache.recordIfSymlink(listed.in(prefix.bucket()), listed.file()));
        }
      }
      if (refs.size() > maxInputs) {
        throw MillraceException.invalid(
            "%s: it matches more than the %s inputs a job may have: split the inputs among several jobs"
                .formatted(name(prefix), maxInputs));
      }
      next = page.next().map(request::from);
    }
    return refs;
  }

  /// Returns the error for a prefix that matches nothing.
  static MillraceException noMatchError(PrefixInput prefix) {
    return prefix.only().isPresent()
        ? NotFoundErrors.selected(name(prefix), prefix.bucket())
        : NotFoundErrors.prefix(name(prefix), prefix.bucket());
  }

  private static String name(PrefixInput prefix) {
    return Text.printable(
        prefix.labelHead() + prefix.only().map(KeySelection::name).orElse(prefix.prefix()));
  }
}
