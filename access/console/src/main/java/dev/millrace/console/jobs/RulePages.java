package dev.millrace.console.jobs;

import dev.millrace.analysis.run.Templates;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.JobJson;
import dev.millrace.client.operation.AnalysisOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.client.operation.RuleOperations.RuleFilter;
import dev.millrace.client.operation.RuleOperations.RuleName;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Confirmation;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import dev.millrace.http.Response;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.KeyPattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The form that adds a rule to a folder, and the pages that show rules.
public final class RulePages {
  /// The choice of an analysis. No instruction can have this name.
  public static final String ANALYSE = "--analyse";

  /// The form.
  ///
  /// @param program absent for an analysis
  public record NewRule(
      Folder folder,
      List<InstructionInfo> instructions,
      Optional<JobForm.Choice> program,
      List<AnalysisOperations.NamedTemplate> templates) {
    public String name() {
      return folder.path().replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("(?<=^.{64}).*|-$", "");
    }

    /// A whole bucket has no place beside it.
    public String output() {
      return folder.prefix().isEmpty() ? "" : folder.path().replaceFirst("/$", "-results/");
    }
  }

  private RulePages() {}

  public static void addTo(Routes routes) {
    routes.get("/files/{bucket}/new-rule", visit -> visit.page("rules/new", form(visit)));
    routes.get(
        "/files/{bucket}/rule-options", visit -> visit.fragment("rules/options", form(visit)));
    routes.post("/files/{bucket}/new-rule", RulePages::add);
    routes.get(
        "/rules",
        visit ->
            visit.page(
                "rules/list",
                visit.call(RuleOperations.LIST_RULES, new RuleFilter(Optional.empty()))));
    routes.get(
        "/rules/{name}",
        visit -> visit.page("rules/rule", visit.call(RuleOperations.GET_RULE, name(visit))));
    routes.get("/live/rules/{name}", RulePages::refresh);
    routes.post(
        "/rules/{name}/pause", visit -> change(visit, RuleOperations.PAUSE_RULE, "New files wait"));
    routes.post(
        "/rules/{name}/resume",
        visit -> change(visit, RuleOperations.RESUME_RULE, "The rule goes on"));
    routes.post(
        "/rules/{name}/retry",
        visit -> change(visit, RuleOperations.RETRY_RULE, "The rule checks all files again"));
    routes.get(
        "/rules/{name}/remove",
        visit ->
            new Confirmation(
                    "Remove this rule?",
                    "Its running jobs are cancelled. Its results stay.",
                    url(name(visit).name()) + "/remove",
                    "Remove the rule")
                .ask(visit));
    routes.post(
        "/rules/{name}/remove",
        visit -> {
          var _ = visit.call(RuleOperations.REMOVE_RULE, name(visit));
          visit.done("Removed the rule", "/rules");
        });
  }

  public static String url(String name) {
    return "/rules/" + Url.encode(name);
  }

  /// A name with `mr://` as the console shows it.
  public static String path(String name) {
    return name.substring(Location.SCHEME.length());
  }

  private static RuleName name(Visit visit) {
    return new RuleName(visit.path("name"));
  }

  /// A rule that was removed meanwhile leaves the page without an error.
  private static void refresh(Visit visit) {
    try {
      visit.fragment("rules/counts", visit.call(RuleOperations.GET_RULE, name(visit)).rule());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_RECORD) {
        throw e;
      }
      visit.exchange().respond(new Response(200, Map.of(), new byte[0]));
    }
  }

  private static NewRule form(Visit visit) {
    return new NewRule(
        Folder.of(visit),
        JobForm.offered(visit.millrace().jobs()),
        visit
            .query()
            .optional("program")
            .filter(name -> !name.equals(ANALYSE))
            .map(name -> JobForm.choice(visit, name)),
        new Templates(visit.millrace()).list());
  }

  private static void add(Visit visit) {
    Form form = visit.form();
    Folder input = Folder.of(visit);
    if (KeyPattern.isIn(input.prefix())) {
      throw Form.invalid(
          "folder: a rule would read the * or ? in its name as a wildcard: rename it");
    }
    Folder output = Folder.parse(Location.parse(form.required("output").strip()).toString());
    boolean analyses = form.required("program").equals(ANALYSE);
    var definition =
        new RuleDefinition(
            form.required("name").strip(),
            input.bucket(),
            input.prefix(),
            form.optional("include").map(String::strip).stream().toList(),
            List.of(),
            output.bucket(),
            output.prefix(),
            analyses
                ? Optional.of(
                    TemplateJson.argument(
                        new Templates(visit.millrace()).get(form.required("template"))))
                : Optional.empty(),
            analyses
                ? Optional.empty()
                : Optional.of(JobJson.withoutFiles(JobForm.program(visit), JobOptions.USUAL)));
    visit.done(
        "Added the rule " + visit.call(RuleOperations.ADD_RULE, definition).name(), input.url());
  }

  private static void change(
      Visit visit, Operation<RuleName, RuleStatus> operation, String message) {
    visit.done(message, url(visit.call(operation, name(visit)).name()));
  }
}
