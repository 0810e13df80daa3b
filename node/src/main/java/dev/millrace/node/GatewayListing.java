package dev.millrace.node;

import dev.millrace.client.operation.NetworkOperations;
import dev.millrace.client.operation.NetworkOperations.VerifiedGateway;
import dev.millrace.model.cluster.Member;
import dev.millrace.records.Handlers;
import dev.millrace.rights.volunteers.VolunteerRecords;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Implements [NetworkOperations#LIST_GATEWAYS], which returns each gateway's HTTPS addresses with
/// the certificate fingerprint that the gateway has advertised.
final class GatewayListing {
  private GatewayListing() {}

  /// @param records holds the public URL and the fingerprint that each gateway has advertised
  /// @param gateways returns the members that have the gateway role now
  static void addTo(Handlers handlers, VolunteerRecords records, Supplier<List<Member>> gateways) {
    handlers.add(
        NetworkOperations.LIST_GATEWAYS,
        (_, _) ->
            new NetworkOperations.Gateways(
                gateways.get().stream()
                    .flatMap(member -> addresses(member, records))
                    .distinct()
                    .toList()));
  }

  /// Returns both a gateway's own address and its public address, because the public one may belong
  /// to a proxy, and its own may be on a private network.
  private static Stream<VerifiedGateway> addresses(Member gateway, VolunteerRecords records) {
    return records.advertisedAddress(gateway.id()).stream()
        .flatMap(advertised ->
            advertised.fingerprint().stream()
                .flatMap(fingerprint ->
                    Stream.of("https://" + gateway.addresses().api(), advertised.url())
                        .filter(url -> url.startsWith("https://"))
                        .map(url -> new VerifiedGateway(url, fingerprint))));
  }
}
