package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;

/// Authenticates callers for a front door, such as the HTTP API or the console, and gives it a
/// [Millrace] with their rights. Thread-safe.
public interface Access {
  /// The cookie in which a browser keeps the token of its session.
  String SESSION_COOKIE = "millrace-session";

  /// Finds the account of a session or of a personal token. The answer is at most a second old.
  ///
  /// @param address of the client's machine
  /// @throws MillraceException UNAUTHENTICATED when the token is unknown or has ended, or its
  ///   account is disabled
  Caller authenticate(String token, String address);

  /// Authenticates a request that came by HTTPS or from this machine, as [#authenticate] does. A
  /// bucket policy that denies plain HTTP does not limit this caller.
  default Caller authenticateConfidential(String token, String address) {
    return authenticate(token, address);
  }

  /// Authenticates a request that a page makes by itself, as [#authenticate] or
  /// [#authenticateConfidential] does. It does not keep an idle session alive.
  default Caller authenticateInBackground(String token, String address, boolean confidential) {
    return confidential ? authenticateConfidential(token, address) : authenticate(token, address);
  }

  /// Returns a [Millrace] that has the rights of this caller. It is cheap, so make one for each
  /// request. It need not be closed.
  Millrace as(Caller caller);

  /// Returns the caller's jobs, for a submission that may be a retry. If this gateway has recently
  /// seen the same idempotency key from the same caller, `submit` returns the job that was started
  /// then.
  default Jobs idempotentJobs(Caller caller, String key) {
    return as(caller).jobs();
  }

  /// Share links, for callers without an account.
  default PublicLinks links() {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "link: not served here: ask a gateway");
  }
}
