package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;

/// What a front door uses to serve people. Thread-safe.
public interface Access {
  /// The cookie in which a browser keeps the token of its session.
  String SESSION_COOKIE = "millrace-session";

  /// Finds the account of a session or of a personal token. The answer is at most a second old.
  ///
  /// @param address of the client's machine
  /// @throws MillraceException UNAUTHENTICATED when the token is unknown or has ended, or its
  ///   account is disabled
  Caller authenticate(String token, String address);

  /// The same for a request that came by HTTPS or from this machine. A bucket policy that denies
  /// plain HTTP does not limit this caller.
  default Caller authenticateConfidential(String token, String address) {
    return authenticate(token, address);
  }

  /// One of the two, for a request that a page makes by itself. It does not keep an idle session
  /// alive.
  default Caller authenticateInBackground(String token, String address, boolean confidential) {
    return confidential ? authenticateConfidential(token, address) : authenticate(token, address);
  }

  /// Millrace with the rights of this caller. Cheap: make one for each request. It need not be
  /// closed.
  Millrace as(Caller caller);

  /// Share links, for callers without an account.
  default PublicLinks links() {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "link: not served here: ask a gateway");
  }
}
