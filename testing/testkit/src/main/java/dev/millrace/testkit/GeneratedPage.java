package dev.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A page in `docs/reference` that a test makes from the code.
public final class GeneratedPage {
  private GeneratedPage() {}

  /// Fails unless the page has this text. With `-Dmillrace.write-docs=true` it writes the page
  /// first.
  ///
  /// @param test the calling test, whose module is two folders below the root
  public static void check(String name, String text, Class<?> test) throws IOException {
    Path module = Path.of("").toAbsolutePath();
    Path root = module.resolve("../..").normalize();
    Path file = root.resolve("docs/reference").resolve(name);
    if (Boolean.getBoolean("millrace.write-docs")) {
      Files.writeString(file, text);
    }
    assertThat(file)
        .as(
            "docs/reference/%s is outdated. To write it again, run: ./check -pl %s -am -Dtest=%s"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dmillrace.write-docs=true",
            name, root.relativize(module), test.getSimpleName())
        .hasContent(text);
  }
}
