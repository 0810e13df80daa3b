package dev.millrace.client.api;

import dev.millrace.plugin.Option;
import dev.millrace.plugin.Option.Use;
import dev.millrace.plugin.Option.Value;
import java.util.Locale;

/// Converts the options of instructions (built-in or plug-in programs, such as `grep`) to and from
/// JSON. The fields `least`, `most` and `choices` are present only if the option's `type` needs
/// them.
///
/// The field `called` is the value's placeholder in help texts, such as `CHAR`. The field `default`
/// holds the option's default value, which the record calls [Option#usual].
final class OptionJson {
  private enum Type {
    FLAG,
    NUMBER,
    CHOICE,
    TEXT
  }

  private OptionJson() {}

  static JsonObject of(Option option) {
    JsonObject json =
        new JsonObject()
            .with("name", option.name())
            .with("letter", option.letter())
            .with("called", option.called())
            .with("use", option.use().name().toLowerCase(Locale.ROOT))
            .with("default", option.usual())
            .with("description", option.description());
    Type type =
        switch (option.value()) {
          case Value.Flag _ -> Type.FLAG;
          case Value.Range range -> {
            json.with("least", range.least()).with("most", range.most());
            yield Type.NUMBER;
          }
          case Value.Choice choice -> {
            json.withTexts("choices", choice.words());
            yield Type.CHOICE;
          }
          case Value.Text _ -> Type.TEXT;
        };
    return json.with("type", type.name().toLowerCase(Locale.ROOT));
  }

  static Option option(JsonObject json) {
    return new Option(
        json.text("name"),
        json.text("letter"),
        json.text("called"),
        value(json),
        json.parsed("use", use -> ProgramJson.parseEnum(Use.values(), "use of an option", use)),
        json.text("default"),
        json.text("description"));
  }

  private static Value value(JsonObject json) {
    return switch (json.parsed(
        "type", type -> ProgramJson.parseEnum(Type.values(), "type of option", type))) {
      case FLAG -> new Value.Flag();
      case NUMBER -> new Value.Range(json.integer("least"), json.integer("most"));
      case CHOICE -> new Value.Choice(json.texts("choices"));
      case TEXT -> new Value.Text();
    };
  }
}
