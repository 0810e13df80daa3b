package dev.millrace.wire.peer;

import dev.millrace.base.Check;
import java.util.Locale;

/// Defines one remote procedure call between nodes. Every procedure is idempotent, so a call whose
/// response was lost may be sent again.
///
/// @param <Q> the request
/// @param <A> the response
/// @param name unique within its service, and made of lower-case letters and hyphens
public record Procedure<Q, A>(Service service, String name, Codec<Q> request, Codec<A> response) {
  public Procedure {
    Check.that(name.matches("[a-z-]{1,40}"), "procedure %s", name);
  }

  /// `service/name`, as it is sent.
  public String path() {
    return service.name().toLowerCase(Locale.ROOT) + "/" + name;
  }
}
