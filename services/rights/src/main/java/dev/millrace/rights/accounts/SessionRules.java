package dev.millrace.rights.accounts;

import dev.millrace.client.access.Role;
import dev.millrace.signin.SignInKey;
import dev.millrace.signin.SignInSettings;
import java.time.Duration;
import java.util.function.Supplier;

/// How long sessions last, and who may have one. An idle limit is a near end that each use moves
/// on, so a session that has ended stays so when the limit is raised.
record SessionRules(Supplier<SignInSettings> settings) {
  private static final Duration LIFETIME = Duration.ofDays(30);

  /// An end is stored again only when it has moved by more than this.
  static final long SLACK_MILLIS = 10_000;

  /// The end of a session that is used now.
  long endMillis(Account account, long createdMillis, long nowMillis) {
    return Math.min(latestEndMillis(account, createdMillis), idleEndMillis(nowMillis));
  }

  /// When a session ends even if it is never idle.
  long latestEndMillis(Account account, long createdMillis) {
    long lifetimeMillis = LIFETIME.toMillis();
    if (account.atProvider()) {
      // So a person who works every day signs in again before the account is suspended.
      lifetimeMillis =
          Math.min(
              lifetimeMillis,
              Duration.ofDays(settings.get().number(SignInKey.OIDC_SUSPEND_DAYS)).toMillis() / 2);
    }
    return createdMillis + lifetimeMillis;
  }

  /// The latest end that any session may have.
  long idleEndMillis(long nowMillis) {
    int minutes = settings.get().number(SignInKey.IDLE_MINUTES);
    return minutes == 0 ? Long.MAX_VALUE : nowMillis + Duration.ofMinutes(minutes).toMillis();
  }

  boolean lacksSecondFactor(Account account) {
    return !account.atProvider()
        && !account.hasSecondFactor()
        && settings.get().demandsSecondFactor(account.role() == Role.ADMINISTRATOR);
  }
}
