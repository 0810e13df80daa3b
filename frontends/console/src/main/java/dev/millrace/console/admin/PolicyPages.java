package dev.millrace.console.admin;

import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.MinioUserOperations;
import dev.millrace.client.operation.MinioUserOperations.Detach;
import dev.millrace.client.operation.PolicyOperations;
import dev.millrace.client.operation.PolicyOperations.Attach;
import dev.millrace.client.operation.PolicyOperations.NamedPolicy;
import dev.millrace.client.operation.PolicyOperations.SetPolicy;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.List;
import java.util.function.Function;

/// The pages that list, edit and remove access policy documents, and attach them to accounts and
/// groups.
public final class PolicyPages {
  public static final String PATH = PeoplePages.PATH + "/policies";

  public record Listing(List<NamedPolicy> policies) {}

  /// The dialog that attaches a policy.
  ///
  /// @param url the URL of the account's or group's page
  public record Choice(String name, String url, List<String> policies) {}

  private PolicyPages() {}

  static void addTo(Routes routes) {
    routes.get(PATH, request -> request.page("admin/policies", new Listing(all(request))));
    routes.get(PATH + "/edit", PolicyPages::edit);
    routes.post(
        PATH,
        request -> {
          var apiRequest =
              new SetPolicy(
                  request.form().required("name").strip(), request.form().required("document"));
          request.call(PolicyOperations.SET, apiRequest);
          request.done("Saved the policy.", PATH);
        });
    routes.get(
        PATH + "/remove",
        request ->
            request.confirm(
                "Remove the policy " + request.formats().name(policyName(request)) + "?",
                "The policy document will be permanently deleted.",
                Url.of(PATH + "/remove", "policy", policyName(request)),
                "Remove policy"));
    routes.post(
        PATH + "/remove",
        request -> {
          request.call(PolicyOperations.REMOVE, new Named(policyName(request)));
          request.done("Removed the policy.", PATH);
        });
    addAttachmentRoutes(routes, PeoplePages.PATH + "/users/", false);
    addAttachmentRoutes(routes, PeoplePages.PATH + "/groups/", true);
  }

  private static void addAttachmentRoutes(Routes routes, String path, boolean isGroup) {
    Function<ConsoleRequest, String> url = request -> path + Url.encode(request.path("name"));
    routes.get(
        path + "{name}/attach",
        request ->
            request.dialog(
                "admin/attach",
                new Choice(
                    request.path("name"),
                    url.apply(request),
                    all(request).stream().map(NamedPolicy::name).distinct().toList())));
    routes.post(
        path + "{name}/attach",
        request -> {
          request.call(
              PolicyOperations.ATTACH,
              new Attach(request.path("name"), isGroup, request.form().required("policy")));
          request.done("Attached the policy.", url.apply(request));
        });
    routes.post(
        path + "{name}/detach",
        request -> {
          request.call(
              MinioUserOperations.DETACH,
              new Detach(request.path("name"), isGroup, policyName(request)));
          request.done("Detached the policy.", url.apply(request));
        });
  }

  private static void edit(ConsoleRequest request) {
    String name = request.query().text("policy");
    request.dialog(
        "admin/policy",
        all(request).stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .map(it -> new SetPolicy(name, it.document()))
            .orElse(new SetPolicy("", "")));
  }

  private static String policyName(ConsoleRequest request) {
    return request.query().required("policy");
  }

  private static List<NamedPolicy> all(ConsoleRequest request) {
    return request.call(PolicyOperations.LIST).policies();
  }
}
