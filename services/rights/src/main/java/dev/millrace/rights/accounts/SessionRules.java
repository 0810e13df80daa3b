package dev.millrace.rights.accounts;

import dev.millrace.client.access.Role;
import dev.millrace.signin.SignInKey;
import dev.millrace.signin.SignInSettings;
import java.time.Duration;
import java.util.function.Supplier;

/// Decides how long sessions last, and who may have one. The idle timeout is stored as an early
/// expiry that each use extends, so an expired session stays expired if the timeout is later
/// raised.
record SessionRules(Supplier<SignInSettings> settings) {
  private static final Duration LIFETIME = Duration.ofDays(30);

  /// A session's expiry is rewritten only if it has moved by more than this.
  static final long SLACK_MILLIS = 10_000;

  /// Returns the new expiry time of a session that is being used now.
  long endMillis(Account account, long createdMillis, long nowMillis) {
    return Math.min(latestEndMillis(account, createdMillis), idleEndMillis(nowMillis));
  }

  /// Returns the time at which a session expires even if it is never idle.
  long latestEndMillis(Account account, long createdMillis) {
    long lifetimeMillis = LIFETIME.toMillis();
    if (account.usesOpenId()) {
      // An OpenID account is suspended after a period without sign-ins. Limit sessions to half of
      // it, so that a user who works every day signs in again in time.
      lifetimeMillis =
          Math.min(
              lifetimeMillis,
              Duration.ofDays(settings.get().number(SignInKey.OIDC_SUSPEND_DAYS)).toMillis() / 2);
    }
    return createdMillis + lifetimeMillis;
  }

  /// The latest expiry that the idle timeout allows for any session.
  long idleEndMillis(long nowMillis) {
    int minutes = settings.get().number(SignInKey.IDLE_MINUTES);
    return minutes == 0 ? Long.MAX_VALUE : nowMillis + Duration.ofMinutes(minutes).toMillis();
  }

  boolean lacksSecondFactor(Account account) {
    return !account.usesOpenId()
        && !account.hasSecondFactor()
        && settings.get().demandsSecondFactor(account.role() == Role.ADMINISTRATOR);
  }
}
