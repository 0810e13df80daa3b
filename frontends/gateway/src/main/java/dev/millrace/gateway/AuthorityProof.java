package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.BearerToken;
import dev.millrace.http.Exchange;
import dev.millrace.http.HttpHandler;
import dev.millrace.http.Response;
import dev.millrace.http.tls.Fingerprint;
import java.util.Map;

/// Serves [ApiNames#AUTHORITY_PROOF] and passes all other requests to `next`. The response is
/// derived from the API token and the fingerprint of this gateway's certificate authority, so a
/// command-line client that has the token can verify the authority and the gateway before it sends
/// the token.
record AuthorityProof(ApiConfig config, HttpHandler next) implements HttpHandler {
  @Override
  public void handle(Exchange exchange) {
    if (config.https().isEmpty()
        || !exchange.path().equals(ApiNames.AUTHORITY_PROOF)
        || !exchange.method().equals("GET")) {
      next.handle(exchange);
      return;
    }
    BearerToken token = config.token().get();
    String proof = token.proofOf(Fingerprint.of(config.https().get().authority()));
    String ofGateway =
        token.proofOfGateway(Fingerprint.of(config.https().get().internalCertificate()));
    exchange.respond(
        new Response(
            200,
            Map.of("Content-Type", "text/plain", ApiNames.GATEWAY_PROOF, ofGateway),
            proof.getBytes(US_ASCII)));
  }
}
