package dev.millrace.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The templates of `src/main/jte`, which the build has compiled. They escape every value.
final class Templates {
  private static final TemplateEngine ENGINE =
      TemplateEngine.createPrecompiled(null, ContentType.Html, Templates.class.getClassLoader());

  private Templates() {}

  static byte[] render(String template, ConsoleRequest request, Object view) {
    StringOutput html = new StringOutput();
    ENGINE.render(
        template + ".jte", Map.of("request", request, "view", view), new PageOutput(html));
    return BasePath.addTo(html.toString(), request.exchange().external("/")).getBytes(UTF_8);
  }

  /// Marks Unicode direction overrides in all displayed text, so that a name can't be disguised
  /// inside an error message or a table. Text that is submitted or copied stays unchanged.
  private static final class PageOutput extends OwaspHtmlTemplateOutput {
    private static final Set<String> VERBATIM_TAGS = Set.of("textarea", "option", "pre", "code");
    private static final Set<String> DISPLAYED_ATTRIBUTES = Set.of("title", "aria-label", "alt");

    private boolean displayed;

    PageOutput(StringOutput html) {
      super(html);
    }

    @Override
    public void setContext(@Nullable String tag, @Nullable String attribute) {
      super.setContext(tag, attribute);
      displayed =
          attribute == null
              ? tag == null || !VERBATIM_TAGS.contains(tag)
              : DISPLAYED_ATTRIBUTES.contains(attribute);
    }

    @Override
    public void writeUserContent(@Nullable String value) {
      super.writeUserContent(
          displayed && value != null ? VisibleText.markDirectionOverrides(value) : value);
    }
  }
}
