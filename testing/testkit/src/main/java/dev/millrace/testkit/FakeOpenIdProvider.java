package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.base.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// An OpenID provider on loopback that answers as its test says. Any path is an issuer.
public final class FakeOpenIdProvider implements AutoCloseable {
  private final HttpServer server;
  private final Clock clock;
  private final Map<String, Map<String, ?>> answers =
      new ConcurrentHashMap<>(Map.of("/token", Map.of("error", "invalid_grant")));
  private volatile ECKey key = newKey();
  private volatile boolean down;

  public FakeOpenIdProvider(Clock clock) throws IOException {
    this.clock = clock;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  public String issuer() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /// Sets the answer of `/token`, `/device` or `/userinfo`.
  public void answer(String path, Map<String, ?> fields) {
    answers.put(path, fields);
  }

  public void down(boolean failing) {
    down = failing;
  }

  public void rotateKey() {
    key = newKey();
  }

  /// A token of `anna` for the client `millrace`, valid for five minutes, with other claims on top.
  public String token(Map<String, ?> other) {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(issuer())
            .audience("millrace")
            .subject("1")
            .claim("preferred_username", "anna")
            .claim("exp", clock.currentMillis() / 1000 + 300);
    other.forEach(claims::claim);
    var token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
            claims.build());
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    return token.serialize();
  }

  private static ECKey newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    Map<String, ?> fields =
        path.equals("/keys")
            ? new JWKSet(key).toJSONObject()
            : answers.getOrDefault(
                path,
                Map.of(
                    "issuer",
                    issuer() + path.replace("/.well-known/openid-configuration", ""),
                    "authorization_endpoint",
                    issuer() + "/authorize",
                    "device_authorization_endpoint",
                    issuer() + "/device",
                    "token_endpoint",
                    issuer() + "/token",
                    "userinfo_endpoint",
                    issuer() + "/userinfo",
                    "jwks_uri",
                    issuer() + "/keys"));
    try (exchange) {
      int status = fields.containsKey("error") ? 400 : 200;
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(down ? 503 : status, 0);
      exchange
          .getResponseBody()
          .write((down ? "<html>" : JSONObjectUtils.toJSONString(fields)).getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
