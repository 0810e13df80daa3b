package dev.millrace.console.live;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Limits the number of server-sent event streams that browsers have open to a gateway for live
/// page updates. Thread-safe.
final class OpenStreams {
  /// A quarter of the requests that a gateway can handle concurrently.
  static final int MAX_STREAMS = 64;

  /// Beyond this limit, a new stream replaces the account's oldest stream. That stream most likely
  /// belongs to a closed tab, which the server would only notice on its next write.
  static final int MAX_PER_ACCOUNT = 16;

  /// The permit for one open stream.
  ///
  /// @param replaced released when the stream must end
  record Permit(String account, CountDownLatch replaced) {}

  @GuardedBy("this")
  private final List<Permit> open = new ArrayList<>();

  /// Grants a permit for a new stream.
  ///
  /// @throws MillraceException BUSY
  synchronized Permit admit(String account) {
    List<Permit> accountStreams = open.stream().filter(it -> it.account.equals(account)).toList();
    if (accountStreams.size() >= MAX_PER_ACCOUNT) {
      release(accountStreams.getFirst());
    } else if (open.size() >= MAX_STREAMS) {
      throw new MillraceException(
          ErrorCode.BUSY,
          "event stream: " + MAX_STREAMS + " are open: try again later, or at another gateway");
    }
    Permit permit = new Permit(account, new CountDownLatch(1));
    open.add(permit);
    return permit;
  }

  synchronized void release(Permit permit) {
    open.remove(permit);
    permit.replaced.countDown();
  }
}
