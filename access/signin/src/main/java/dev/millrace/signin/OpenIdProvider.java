package dev.millrace.signin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Sha256;
import dev.millrace.signin.OpenIdCalls.Fields;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A client of OpenID Connect: the code flow with PKCE, and the device flow (RFC 8628).
///
/// It keeps nothing about a sign-in. `state`, `nonce` and the verifier of PKCE are derived from a
/// random seed, which the person's browser or command keeps. So any gateway can finish a sign-in.
///
/// Methods fail with UNAUTHENTICATED when the person is refused, and otherwise as
/// [ProviderFailures] says. Thread-safe.
public final class OpenIdProvider {
  private static final Duration METADATA_KEPT = Duration.ofMinutes(5);
  private static final String TOKEN_ENDPOINT = "token_endpoint";
  private static final String DEVICE_ENDPOINT = "device_authorization_endpoint";

  /// A device flow that waits for the person.
  public record DeviceCode(
      String deviceCode, String userCode, String url, long intervalSeconds, long lifeSeconds) {}

  /// The state of a device flow.
  ///
  /// @param person absent until the person has agreed
  public record Poll(Optional<ExternalPerson> person, boolean slowDown) {}

  private final SignInSettings settings;
  private final String clientId;
  private final OpenIdCalls calls;
  private final Fetched<Fields> metadata;
  private final WebTokens tokens;

  /// Makes no connection yet.
  public OpenIdProvider(SignInSettings settings, Clock clock) {
    this.settings = settings;
    this.clientId = settings.text(SignInKey.OIDC_CLIENT_ID);
    this.calls = new OpenIdCalls(settings);
    this.metadata = new Fetched<>(this::discover, clock);
    this.tokens = new WebTokens(() -> calls.get(endpoint("jwks_uri"), Map.of()), clock);
  }

  /// An issuer as [ExternalPerson] has it. People add or omit the last slash.
  public static String normalIssuer(String issuer) {
    return issuer.replaceFirst("/$", "");
  }

  public String issuer() {
    return normalIssuer(settings.text(SignInKey.OIDC_ISSUER));
  }

  private Fields discover() {
    Fields found = calls.get(issuer() + "/.well-known/openid-configuration", Map.of());
    if (!normalIssuer(found.text("issuer")).equals(issuer())) {
      throw ProviderFailures.of(
          "provider " + issuer(),
          "it calls itself '" + found.text("issuer") + "'",
          "write that into oidc.issuer");
    }
    return found;
  }

  private String endpoint(String name) {
    String url = metadata.get(METADATA_KEPT).text(name);
    if (!OpenIdCalls.isSecure(url)) {
      throw ProviderFailures.of(
          "provider " + issuer(), "it names no " + name + " with HTTPS", "check the provider");
    }
    return url;
  }

  /// Fails unless the provider answers, has keys, and knows this client and its secret.
  public void check() {
    var _ = metadata.get(Duration.ZERO);
    if (tokens.keyCount() == 0) {
      throw ProviderFailures.of(
          "provider " + issuer(), "it has no keys", "let it sign tokens with RSA or ECDSA");
    }
    // A provider checks the client before the code, so a made-up code tests the secret.
    requireKnownClient(redeem("test", "http://localhost/", "test"));
  }

  /// Where the browser goes to sign in.
  public String authorizationUrl(String redirectUri, String seed) {
    Map<String, String> query = request(seed);
    query.put("response_type", "code");
    query.put("client_id", clientId);
    query.put("redirect_uri", redirectUri);
    query.put("state", digest("state " + seed));
    query.put("nonce", digest("nonce " + seed));
    String url = endpoint("authorization_endpoint");
    return url + (url.contains("?") ? "&" : "?") + OpenIdCalls.form(query);
  }

  /// The person who has come back from [#authorizationUrl].
  public ExternalPerson finish(String code, String state, String redirectUri, String seed) {
    if (seed.isEmpty() || !state.equals(digest("state " + seed))) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "sign-in: it was begun in another window, or too long ago: sign in again");
    }
    Fields answer = granted(redeem(code, redirectUri, seed));
    Fields claims = idToken(answer);
    if (!claims.text("nonce").equals(digest("nonce " + seed))) {
      throw WebTokens.refusal("it belongs to another sign-in");
    }
    return person(withUserInfo(claims, answer));
  }

  public DeviceCode beginDevice(String seed) {
    if (metadata.get(METADATA_KEPT).text(DEVICE_ENDPOINT).isEmpty()) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "sign-in: the provider has no device flow: make a token in the console, under My account");
    }
    Fields answer = granted(post(DEVICE_ENDPOINT, request(seed)));
    String url = first(answer, "verification_uri_complete", "verification_uri", "verification_url");
    return new DeviceCode(
        answer.text("device_code"),
        answer.text("user_code"),
        url,
        answer.number("interval", 5),
        answer.number("expires_in", 600));
  }

  public Poll pollDevice(String deviceCode, String seed) {
    Fields answer =
        post(
            TOKEN_ENDPOINT,
            Map.of(
                "grant_type",
                "urn:ietf:params:oauth:grant-type:device_code",
                "device_code",
                deviceCode,
                "code_verifier",
                verifier(seed)));
    return switch (answer.text("error")) {
      case "authorization_pending" -> new Poll(Optional.empty(), false);
      case "slow_down" -> new Poll(Optional.empty(), true);
      default ->
          new Poll(Optional.of(person(withUserInfo(idToken(granted(answer)), answer))), false);
    };
  }

  /// The person of a token that a program has got from the provider by itself.
  public ExternalPerson ofWebToken(String token) {
    List<String> audiences = new ArrayList<>(settings.list(SignInKey.OIDC_AUDIENCES));
    audiences.add(clientId);
    return person(verify(token, audiences));
  }

  private Map<String, String> request(String seed) {
    return new HashMap<>(
        Map.of(
            "scope",
            "openid " + settings.text(SignInKey.OIDC_SCOPES),
            "code_challenge",
            digest(verifier(seed)),
            "code_challenge_method",
            "S256"));
  }

  private Fields redeem(String code, String redirectUri, String seed) {
    return post(
        TOKEN_ENDPOINT,
        Map.of(
            "grant_type",
            "authorization_code",
            "code",
            code,
            "redirect_uri",
            redirectUri,
            "code_verifier",
            verifier(seed)));
  }

  /// Sends a form as this client.
  private Fields post(String endpoint, Map<String, String> fields) {
    Map<String, String> form = new HashMap<>(fields);
    form.put("client_id", clientId);
    Map<String, String> headers = new HashMap<>();
    if (settings.has(SignInKey.OIDC_CLIENT_SECRET)) {
      String secret = settings.text(SignInKey.OIDC_CLIENT_SECRET);
      List<String> methods =
          metadata.get(METADATA_KEPT).texts("token_endpoint_auth_methods_supported");
      if (methods.isEmpty() || methods.contains("client_secret_basic")) {
        String pair = URLEncoder.encode(clientId, UTF_8) + ":" + URLEncoder.encode(secret, UTF_8);
        headers.put(
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
      } else {
        form.put("client_secret", secret);
      }
    }
    return calls.post(endpoint(endpoint), headers, form);
  }

  private void requireKnownClient(Fields answer) {
    if (List.of("invalid_client", "unauthorized_client").contains(answer.text("error"))) {
      throw ProviderFailures.of(
          "client '" + Text.printable(clientId) + "'",
          "the provider refuses it (" + first(answer, "error_description", "error") + ")",
          "check oidc.client-id, oidc.client-secret, and the flows that the client may use");
    }
  }

  private Fields granted(Fields answer) {
    requireKnownClient(answer);
    if (!answer.text("error").isEmpty()) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "sign-in: the provider refused it ("
              + Text.printable(first(answer, "error_description", "error"))
              + "): sign in again");
    }
    return answer;
  }

  private Fields idToken(Fields answer) {
    return verify(answer.text("id_token"), List.of(clientId));
  }

  private Fields verify(String token, List<String> audiences) {
    return tokens.verify(token, metadata.get(METADATA_KEPT).text("issuer"), audiences);
  }

  /// Some providers keep names and groups out of the ID token.
  private Fields withUserInfo(Fields claims, Fields answer) {
    boolean complete =
        !first(claims, "preferred_username", "email").isEmpty() && !lacksGroups(claims);
    if (complete || metadata.get(METADATA_KEPT).text("userinfo_endpoint").isEmpty()) {
      return claims;
    }
    Fields info =
        calls.get(
            endpoint("userinfo_endpoint"),
            Map.of("Authorization", "Bearer " + answer.text("access_token")));
    if (!info.text("sub").equals(claims.text("sub"))) {
      throw WebTokens.refusal("the provider describes another person");
    }
    Map<String, Object> all = new HashMap<>(info.values());
    all.putAll(claims.values());
    return new Fields(all);
  }

  private boolean lacksGroups(Fields claims) {
    return claims.texts(settings.text(SignInKey.OIDC_GROUPS_CLAIM)).isEmpty()
        && !settings.openIdGroups().named().isEmpty();
  }

  private ExternalPerson person(Fields claims) {
    String groups = settings.text(SignInKey.OIDC_GROUPS_CLAIM);
    if (lacksGroups(claims)
        && (!claims.texts("_claim_names." + groups).isEmpty()
            || claims.values().containsKey("hasgroups"))) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "sign-in: you are in so many groups that the provider has left them out: ask an administrator to let it send only the groups that are assigned to Millrace");
    }
    return new ExternalPerson(
        issuer(),
        claims.text("sub"),
        first(claims, "preferred_username", "email", "name", "sub"),
        claims.text("name"),
        claims.text("email"),
        Set.copyOf(claims.texts(groups)),
        true);
  }

  private static String first(Fields fields, String... names) {
    return Stream.of(names)
        .map(fields::text)
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static String verifier(String seed) {
    return digest("verifier " + seed);
  }

  private static String digest(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Sha256.of(text.getBytes(UTF_8)).value().toArray());
  }
}
