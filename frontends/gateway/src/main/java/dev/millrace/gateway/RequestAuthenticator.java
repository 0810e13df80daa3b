package dev.millrace.gateway;

import dev.millrace.base.MillraceException;
import dev.millrace.client.Access;
import dev.millrace.client.access.Caller;
import dev.millrace.client.api.BearerToken;
import dev.millrace.http.Exchange;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// Authenticates API requests. The caller is either the node's owner (`Caller.HOME`), who presents
/// the administrator token from the node's data directory, or an account identified by a bearer
/// token or a session cookie.
final class RequestAuthenticator {
  private static final String BEARER = "bearer ";

  private final Supplier<BearerToken> administratorToken;
  private final Access access;

  RequestAuthenticator(Supplier<BearerToken> administratorToken, Access access) {
    this.administratorToken = administratorToken;
    this.access = access;
  }

  /// Returns the authenticated caller of a request. A session cookie is accepted only on a
  /// confidential connection, meaning HTTPS or a direct connection from this machine.
  ///
  /// @throws MillraceException UNAUTHENTICATED
  Caller authenticate(Exchange exchange) {
    Optional<String> header = exchange.header("Authorization");
    if (header.filter(administratorToken.get()::shownBy).isPresent()) {
      return Caller.HOME.from(exchange.clientAddress());
    }
    Optional<String> token =
        header
            .filter(it -> it.toLowerCase(Locale.ROOT).startsWith(BEARER))
            .map(it -> it.substring(BEARER.length()));
    if (header.isEmpty() && exchange.confidential()) {
      token = exchange.cookie(Access.SESSION_COOKIE);
    }
    // A missing token is passed on as an empty one, which fails with UNAUTHENTICATED.
    return exchange.confidential()
        ? access.authenticateConfidential(token.orElse(""), exchange.clientAddress())
        : access.authenticate(token.orElse(""), exchange.clientAddress());
  }
}
