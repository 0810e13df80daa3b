package dev.millrace.client.remote;

import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.Target;
import dev.millrace.model.catalog.Page;
import java.util.function.Function;

/// Requests a page of a list.
final class PagedCall {
  private PagedCall() {}

  /// Requests one page.
  ///
  /// @param name the name of the list field in the response
  static <E> Page<E> page(
      NodeDispatcher api, Target target, int limit, String name, Function<JsonObject, E> read) {
    Check.that(limit >= 1 && limit <= Limits.PAGE_ENTRIES, "page of %d entries", limit);
    JsonObject json = api.json(Call.of("GET", target.with("limit", Integer.toString(limit))));
    return new Page<>(json.objects(name, read), json.flag("last"));
  }
}
