package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.client.api.ApiNames;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpHandler;
import dev.millrace.http.Response;
import dev.millrace.http.tls.Fingerprint;

/// Serves [ApiNames#AUTHORITY_PROOF]. The response lets a command that has the API token verify
/// this gateway's certificate authority before it sends the token.
record AuthorityProof(ApiConfig config, HttpHandler next) implements HttpHandler {
  @Override
  public void handle(Exchange exchange) {
    if (config.https().isEmpty()
        || !exchange.path().equals(ApiNames.AUTHORITY_PROOF)
        || !exchange.method().equals("GET")) {
      next.handle(exchange);
      return;
    }
    String proof = config.token().get().proofOf(Fingerprint.of(config.https().get().authority()));
    exchange.respond(Response.of(200, "text/plain", proof.getBytes(US_ASCII)));
  }
}
