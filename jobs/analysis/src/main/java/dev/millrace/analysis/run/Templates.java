package dev.millrace.analysis.run;

import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AnalysisOperations;
import dev.millrace.client.operation.AnalysisOperations.NamedTemplate;
import dev.millrace.client.operation.Operation;
import java.util.List;

/// Lists, adds and removes the analysis templates that are available to one user. A template is a
/// named set of settings that tells the analysis how to read and check a recording. Thread-safe.
public final class Templates {
  private final Millrace millrace;

  public Templates(Millrace millrace) {
    this.millrace = millrace;
  }

  /// Lists the templates by name. A user's own template hides a shared one of the same name.
  public List<NamedTemplate> list() {
    return millrace.call(AnalysisOperations.LIST_TEMPLATES, Operation.NONE).templates();
  }

  /// Returns the template with this name. Fails with `NO_SUCH_RECORD` if there is none.
  public Template get(String name) {
    if (BuiltIn.isReserved(name)) {
      return BuiltIn.findByName(name).orElseThrow();
    }
    return list().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .map(one -> TemplateJson.parse(one.json()))
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.NO_SUCH_RECORD,
                "template '%s': no such template: 'millrace templates ls' lists them"
                    .formatted(Text.printable(name))));
  }

  /// Adds a template, replacing any of the caller's templates that has the same name.
  public NamedTemplate add(Template template) {
    return millrace.call(
        AnalysisOperations.ADD_TEMPLATE,
        new AnalysisOperations.NewTemplate(TemplateJson.compact(template)));
  }

  public void remove(String name) {
    var _ =
        millrace.call(
            AnalysisOperations.REMOVE_TEMPLATE, new AnalysisOperations.TemplateName(name));
  }
}
