package dev.millrace.console.jobs;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.analysis.run.Templates;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.JobJson;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AnalysisOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleChange;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.client.operation.RuleOperations.RuleDetails;
import dev.millrace.client.operation.RuleOperations.RuleFilter;
import dev.millrace.client.operation.RuleOperations.RuleName;
import dev.millrace.client.operation.RuleOperations.RuleOptions;
import dev.millrace.client.operation.RuleOperations.RuleOrphans;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Confirmation;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.http.Response;
import dev.millrace.model.BucketName;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.KeyPattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The form that adds a rule to a folder, and the pages that show rules.
public final class RulePages {
  /// The choice of an analysis. No instruction can have this name.
  public static final String ANALYSE = "--analyse";

  /// The choice that leaves the program of a rule as it is.
  public static final String KEEP = "--keep";

  /// The page of a rule.
  ///
  /// @param accounts that an administrator can make its owner
  public record OneRule(RuleDetails details, List<String> accounts) {}

  /// The outputs of a rule whose inputs are deleted.
  public record Orphans(String rule, RuleOrphans found) {}

  /// The form that adds or edits a rule.
  ///
  /// @param present the rule that is edited
  /// @param program absent for an analysis
  public record RuleForm(
      Folder folder,
      Optional<RuleDetails> present,
      List<InstructionInfo> instructions,
      Optional<JobForm.Choice> program,
      List<AnalysisOperations.NamedTemplate> templates) {
    public String name() {
      return folder.path().replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("(?<=^.{64}).*|-$", "");
    }

    /// A whole bucket has no place beside it.
    public String output() {
      return present
          .map(it -> path(it.rule().output()))
          .orElse(folder.prefix().isEmpty() ? "" : folder.path().replaceFirst("/$", "-results/"));
    }

    public String include() {
      return present.map(it -> String.join(", ", it.definition().include())).orElse("");
    }

    public RuleOptions options() {
      return present.flatMap(it -> it.definition().options()).orElse(RuleOptions.USUAL);
    }
  }

  private RulePages() {}

  public static void addTo(Routes routes) {
    routes.get(
        "/files/{bucket}/new-rule",
        request -> request.page("rules/form", form(request, Folder.of(request), Optional.empty())));
    routes.get(
        "/files/{bucket}/rule-options",
        request ->
            request.fragment("rules/options", form(request, Folder.of(request), Optional.empty())));
    routes.post("/files/{bucket}/new-rule", RulePages::add);
    routes.get("/rules/{name}/edit", request -> request.page("rules/form", editForm(request)));
    routes.post("/rules/{name}/edit", RulePages::edit);
    routes.post("/rules/{name}/owner", RulePages::changeOwner);
    routes.get("/rules/{name}/orphans", RulePages::orphans);
    routes.get(
        "/rules/{name}/prune",
        request ->
            new Confirmation(
                    "Delete these results?",
                    "Their input files no longer exist, so the rule can’t recreate them.",
                    url(name(request).name()) + "/prune",
                    "Delete results")
                .ask(request));
    routes.post("/rules/{name}/prune", RulePages::prune);

    routes.get(
        "/rules",
        request ->
            request.page(
                "rules/list",
                request.call(RuleOperations.LIST_RULES, new RuleFilter(Optional.empty()))));
    routes.get("/rules/{name}", RulePages::show);
    routes.get("/live/rules/{name}", RulePages::refresh);
    routes.post(
        "/rules/{name}/pause",
        request -> change(request, RuleOperations.PAUSE_RULE, "Paused the rule"));
    routes.post(
        "/rules/{name}/resume",
        request -> change(request, RuleOperations.RESUME_RULE, "Resumed the rule"));
    routes.post(
        "/rules/{name}/retry",
        request -> change(request, RuleOperations.RETRY_RULE, "Checking all files again"));
    routes.get(
        "/rules/{name}/remove",
        request ->
            new Confirmation(
                    "Remove this rule?",
                    "Its running jobs will be cancelled. Existing results are kept.",
                    url(name(request).name()) + "/remove",
                    "Remove rule")
                .ask(request));
    routes.post(
        "/rules/{name}/remove",
        request -> {
          var _ = request.call(RuleOperations.REMOVE_RULE, name(request));
          request.done("Removed the rule", "/rules");
        });
  }

  public static String url(String name) {
    return "/rules/" + Url.encode(name);
  }

  /// A name with `mr://` as the console shows it.
  public static String path(String name) {
    return name.substring(Location.SCHEME.length());
  }

  private static RuleName name(ConsoleRequest request) {
    return new RuleName(request.path("name"));
  }

  /// A rule that was removed meanwhile leaves the page without an error.
  private static void refresh(ConsoleRequest request) {
    try {
      request.fragment("rules/counts", request.call(RuleOperations.GET_RULE, name(request)).rule());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_RECORD) {
        throw e;
      }
      request.exchange().respond(new Response(200, Map.of(), new byte[0]));
    }
  }

  private static void show(ConsoleRequest request) {
    RuleDetails details = request.call(RuleOperations.GET_RULE, name(request));
    List<String> accounts =
        request.caller().administrator()
            ? request.call(AccountOperations.LIST_USERS).users().stream()
                .filter(AccountOperations.User::active)
                .map(AccountOperations.User::name)
                .toList()
            : List.of();
    request.page("rules/rule", new OneRule(details, accounts));
  }

  private static void orphans(ConsoleRequest request) {
    request.fragment(
        "rules/orphans",
        new Orphans(
            name(request).name(), request.call(RuleOperations.LIST_ORPHANS, name(request))));
  }

  private static void prune(ConsoleRequest request) {
    RuleOrphans removed = request.call(RuleOperations.PRUNE_RULE, name(request));
    int count = removed.outputs().size();
    request.done(
        "Deleted "
            + (count == 1 ? "1 result" : request.formats().number(count) + " results")
            + (removed.more() ? ". There are more" : ""),
        url(name(request).name()));
  }

  private static void changeOwner(ConsoleRequest request) {
    var change =
        new RuleChange(
            name(request).name(), Optional.empty(), Optional.of(request.form().required("owner")));
    request.done(
        "The rule now runs as " + request.call(RuleOperations.EDIT_RULE, change).owner(),
        url(change.name()));
  }

  private static RuleForm editForm(ConsoleRequest request) {
    RuleDetails rule = request.call(RuleOperations.GET_RULE, name(request));
    return form(request, new Folder(rule.definition().bucket(), ""), Optional.of(rule));
  }

  private static RuleForm form(
      ConsoleRequest request, Folder folder, Optional<RuleDetails> present) {
    return new RuleForm(
        folder,
        present,
        JobForm.offered(request.jobs()),
        request
            .query()
            .optional("program")
            .filter(name -> !name.equals(ANALYSE) && !name.equals(KEEP))
            .map(name -> JobForm.choice(request, name)),
        new Templates(request.millrace()).list());
  }

  private static void add(ConsoleRequest request) {
    Folder input = Folder.of(request);
    if (KeyPattern.isIn(input.prefix())) {
      throw invalid("folder: a rule would read the * or ? in its name as a wildcard: rename it");
    }
    RuleDefinition definition =
        definition(request, input.bucket(), input.prefix(), Optional.empty());
    request.done(
        "Created the rule " + request.call(RuleOperations.ADD_RULE, definition).name(),
        input.url());
  }

  private static void edit(ConsoleRequest request) {
    RuleDefinition present = request.call(RuleOperations.GET_RULE, name(request)).definition();
    String[] input =
        request
            .form()
            .required("input")
            .strip()
            .replaceFirst("^" + Location.SCHEME, "")
            .split("/", 2);
    RuleDefinition next =
        definition(
            request,
            new BucketName(input[0]),
            input.length > 1 ? input[1] : "",
            Optional.of(present));
    var _ =
        request.call(
            RuleOperations.EDIT_RULE,
            new RuleChange(present.name(), Optional.of(next), Optional.empty()));
    request.done("Saved the rule", url(present.name()));
  }

  private static RuleDefinition definition(
      ConsoleRequest request, BucketName bucket, String path, Optional<RuleDefinition> present) {
    Form form = request.form();
    Folder output = Folder.parse(Location.parse(form.required("output").strip()).toString());
    String program = form.required("program");
    Optional<RuleDefinition> kept = program.equals(KEEP) ? present : Optional.empty();
    Optional<String> include = form.optional("include").map(String::strip);
    return new RuleDefinition(
        present.map(RuleDefinition::name).orElseGet(() -> form.required("name").strip()),
        bucket,
        path,
        present
            .map(RuleDefinition::include)
            .filter(patterns -> include.equals(Optional.of(String.join(", ", patterns))))
            .orElse(include.stream().toList()),
        present.map(RuleDefinition::exclude).orElse(List.of()),
        output.bucket(),
        output.prefix(),
        program.equals(ANALYSE)
            ? Optional.of(
                TemplateJson.argument(
                    new Templates(request.millrace()).get(form.required("template"))))
            : kept.flatMap(RuleDefinition::template),
        program.equals(ANALYSE) || kept.isPresent()
            ? kept.flatMap(RuleDefinition::job)
            : Optional.of(JobJson.withoutFiles(JobForm.program(request), JobOptions.USUAL)),
        new RuleOptions(
                form.checked("each-version"),
                form.number("quiet").orElse(0L),
                form.checked("prune"),
                Stream.of(RuleOperations.FindingDetail.values())
                    .filter(it -> it.name().equalsIgnoreCase(form.text("findings")))
                    .findAny())
            .unlessUsual());
  }

  private static void change(
      ConsoleRequest request, Operation<RuleName, RuleStatus> operation, String message) {
    request.done(message, url(request.call(operation, name(request)).name()));
  }
}
