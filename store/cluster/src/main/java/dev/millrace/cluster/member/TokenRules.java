package dev.millrace.cluster.member;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.cluster.Role;
import dev.millrace.model.cluster.TokenInfo;
import dev.millrace.wire.member.Hello;
import dev.millrace.wire.member.JoinToken;
import dev.millrace.wire.member.Registry;
import dev.millrace.wire.member.Registry.StoredToken;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Creates, checks and revokes the join tokens that let new nodes join a cluster. The tokens are
/// stored in the `Registry`, the catalog's record of the cluster's members. The methods have no
/// side effects: those that change tokens return a new registry. Times are in milliseconds since
/// 1970.
final class TokenRules {
  private static final int MAX_TOKENS = 1024;

  /// How long after a token expires its holder can still connect and be told that it has expired.
  private static final long EXPIRED_TOKEN_KEPT_MILLIS = Duration.ofHours(1).toMillis();

  private TokenRules() {}

  /// Adds a token, and forgets those that expired more than an hour ago. If the list is full, it
  /// forgets all unusable tokens instead, to make space.
  static Registry add(Registry registry, TokenInfo info, Bytes secret, long nowMillis) {
    if (info.roles().isEmpty() || info.usesLeft() < 1 || info.expiresMillis() <= nowMillis) {
      throw MillraceException.invalid(
          "join token: no node could use it: specify at least one role, at least one use and a lifetime");
    }
    List<StoredToken> tokens = new ArrayList<>(registry.tokens());
    boolean full = tokens.size() >= MAX_TOKENS;
    tokens.removeIf(token ->
        full
            ? !isUsable(token, nowMillis)
            : token.info().expiresMillis() + EXPIRED_TOKEN_KEPT_MILLIS < nowMillis);
    if (tokens.size() >= MAX_TOKENS) {
      throw new MillraceException(
          ErrorCode.LIMIT_HIT,
          "join token: the limit of "
              + MAX_TOKENS
              + " tokens has been reached: revoke some with 'millrace token revoke'");
    }
    tokens.add(new StoredToken(info, JoinToken.hash(secret), /* revoked= */ false));
    return registry.withTokens(tokens);
  }

  static List<TokenInfo> usable(Registry registry, long nowMillis) {
    return registry.tokens().stream()
        .filter(token -> isUsable(token, nowMillis))
        .map(StoredToken::info)
        .toList();
  }

  private static boolean isUsable(StoredToken token, long nowMillis) {
    return rejectionReason(token, nowMillis).isEmpty();
  }

  private static Optional<String> rejectionReason(StoredToken token, long nowMillis) {
    if (token.revoked()) {
      return Optional.of("it was revoked");
    } else if (token.info().usesLeft() == 0) {
      return Optional.of("it is used up");
    } else if (token.info().expiresMillis() <= nowMillis) {
      return Optional.of("it expired at " + Instant.ofEpochMilli(token.info().expiresMillis()));
    }
    return Optional.empty();
  }

  /// Returns the time until which nodes that are not members may connect to the masters. This is an
  /// hour after the last token expires, or 0 if there are no tokens.
  static long joinUntilMillis(Registry registry) {
    return registry.tokens().stream()
        .mapToLong(token -> token.info().expiresMillis() + EXPIRED_TOKEN_KEPT_MILLIS)
        .max()
        .orElse(0);
  }

  static Registry revoke(Registry registry, String id) {
    StoredToken token =
        find(registry, id)
            .orElseThrow(() ->
                MillraceException.invalid(
                    "join token '%s': no such token: see 'millrace token ls'"
                        .formatted(Text.printable(id))));
    return replace(
        registry, new StoredToken(token.info(), token.secretHash(), /* revoked= */ true));
  }

  static Registry revokeAll(Registry registry) {
    return registry.withTokens(
        registry.tokens().stream()
            .map(token -> new StoredToken(token.info(), token.secretHash(), /* revoked= */ true))
            .toList());
  }

  /// Returns the token that a joining node presents, or throws if it doesn't allow the request. The
  /// error gives details only to a caller that knows the token's secret.
  static StoredToken check(Registry registry, Hello.Join join, long nowMillis) {
    byte[] hash = JoinToken.hash(join.secret()).toArray();
    StoredToken token =
        find(registry, join.tokenId())
            .filter(stored -> MessageDigest.isEqual(stored.secretHash().toArray(), hash))
            .orElseThrow(() -> refusal("the cluster doesn't recognise it"));
    Optional<String> unusableReason = rejectionReason(token, nowMillis);
    if (unusableReason.isPresent()) {
      throw refusal(unusableReason.get());
    }
    if (!token.info().roles().containsAll(join.roles())) {
      String roles =
          token.info().roles().stream()
              .sorted()
              .map(Role::toString)
              .collect(Collectors.joining(","));
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "join token: it is only for the roles %s: use those roles, or create another with 'millrace token --roles'"
              .formatted(roles));
    }
    return token;
  }

  static Registry consumeOneUse(Registry registry, StoredToken token) {
    TokenInfo info = token.info();
    return replace(
        registry,
        new StoredToken(
            new TokenInfo(info.id(), info.roles(), info.usesLeft() - 1, info.expiresMillis()),
            token.secretHash(),
            /* revoked= */ false));
  }

  private static Optional<StoredToken> find(Registry registry, String id) {
    return registry.tokens().stream().filter(token -> token.info().id().equals(id)).findFirst();
  }

  /// Returns a registry in which `next` replaces the stored token that has the same secret.
  private static Registry replace(Registry registry, StoredToken next) {
    return registry.withTokens(
        registry.tokens().stream()
            .map(token -> token.secretHash().equals(next.secretHash()) ? next : token)
            .toList());
  }

  private static MillraceException refusal(String why) {
    return new MillraceException(
        ErrorCode.UNAUTHENTICATED, "join token: " + why + ": create another with 'millrace token'");
  }
}
