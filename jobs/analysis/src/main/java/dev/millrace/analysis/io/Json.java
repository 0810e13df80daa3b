package dev.millrace.analysis.io;

import dev.millrace.client.operation.RecordJson;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;

/// Writes records as JSON that people read and edit. The bytes are the same on every machine.
public final class Json {
  private static final ObjectWriter INDENTED =
      new ObjectMapper()
          .writer()
          .with(
              new DefaultPrettyPrinter(
                      Separators.createDefaultInstance()
                          .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                          .withArrayEmptySeparator("")
                          .withObjectEmptySeparator(""))
                  .withObjectIndenter(new DefaultIndenter("  ", "\n")));

  private Json() {}

  public static String indented(Record value) {
    return INDENTED.writeValueAsString(RecordJson.fields(value)) + "\n";
  }
}
