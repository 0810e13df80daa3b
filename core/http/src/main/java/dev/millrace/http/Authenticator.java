package dev.millrace.http;

/// Decides whether a request may proceed. The router calls it for every request except those to the
/// few open routes, so an unauthenticated caller can't even learn which routes exist.
@FunctionalInterface
public interface Authenticator {
  /// Lets the request pass, or throws.
  ///
  /// @throws dev.millrace.base.MillraceException UNAUTHENTICATED or ACCESS_DENIED
  void authenticate(Exchange exchange);
}
