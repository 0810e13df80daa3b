package dev.millrace.client.remote;

import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.Limits;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.Target;
import dev.millrace.model.catalog.Page;
import java.util.Optional;
import java.util.function.Function;

/// Requests a page of a list, and detects nodes of release 0.2, which can only return the whole
/// list.
final class PagedCall {
  private PagedCall() {}

  /// Requests one page.
  ///
  /// @param name the name of the list field in the response
  /// @return empty if the node doesn't support paging for this list
  static <E> Optional<Page<E>> page(
      NodeDispatcher api, Target target, int limit, String name, Function<JsonObject, E> read) {
    Check.that(limit >= 1 && limit <= Limits.PAGE_ENTRIES, "page of %d entries", limit);
    return getIfSupported(api, target.with("limit", Integer.toString(limit)))
        .map(json -> new Page<>(json.objects(name, read), json.flag("last")));
  }

  /// Sends a request that is known to be valid. Returns empty if the node doesn't recognise its
  /// route or one of its parameters.
  static Optional<JsonObject> getIfSupported(NodeDispatcher api, Target target) {
    return Failures.emptyOn(ErrorCode.INVALID_ARGUMENT, () -> api.json(Call.of("GET", target)));
  }
}
