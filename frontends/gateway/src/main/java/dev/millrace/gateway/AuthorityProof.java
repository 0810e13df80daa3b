package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.client.api.ApiNames;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpHandler;
import dev.millrace.http.Response;
import dev.millrace.http.tls.Fingerprint;

/// Serves [ApiNames#AUTHORITY_PROOF] and passes all other requests to `next`. The response is
/// derived from the API token and the fingerprint of this gateway's certificate authority, so a
/// command-line client that has the token can verify the authority before it sends the token.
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
