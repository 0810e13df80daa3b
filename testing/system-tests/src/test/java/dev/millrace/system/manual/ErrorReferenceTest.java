package dev.millrace.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.http.ErrorStatus;
import dev.millrace.s3client.protocol.S3Error;
import dev.millrace.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Makes `docs/reference/errors.md` from the comments of [ErrorCode] and the mappings of the front
/// doors.
final class ErrorReferenceTest {
  private static final Path SOURCE =
      Path.of("../../core/base/src/main/java/dev/millrace/base/ErrorCode.java");
  private static final String INTRODUCTION =
      """
      # Error codes

      This page is generated from the code. Every [API error](../api.md#failures) includes one of these \
      codes, and a message that says what failed, why, and what to do. The numbers and names never \
      change. The command line prints only the message. The last column shows the error that an \
      [S3](../s3.md) client receives, unless S3 defines a more specific one.
      """;

  @Test
  void theReferencePageIsUpToDate() throws IOException {
    String source = Files.readString(SOURCE);
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (ErrorCode.Kind kind : ErrorCode.Kind.values()) {
      page.append("\n## %s\n\n%s\n\n".formatted(title(kind), comment(source, kind)));
      page.append("| code | name | meaning | HTTP | S3 |\n|---|---|---|---|---|\n");
      for (ErrorCode code : ErrorCode.values()) {
        if (code.kind() == kind) {
          page.append(
              "| %s | `%s` | %s | %s | `%s` |\n"
                  .formatted(
                      code.number(),
                      code,
                      comment(source, code),
                      ErrorStatus.of(code),
                      S3Error.of(code).code()));
        }
      }
    }
    GeneratedPage.check("errors.md", page.toString(), ErrorReferenceTest.class);
  }

  private static String title(ErrorCode.Kind kind) {
    return switch (kind) {
      case USER -> "Invalid requests";
      case RETRYABLE -> "Temporary failures";
      case EXHAUSTED -> "Exhausted resources";
      case CORRUPT -> "Damaged data";
      case INTERNAL -> "Internal errors";
    };
  }

  private static String comment(String source, Enum<?> constant) {
    Matcher comment =
        Pattern.compile("(?m)((?:^ +/// .*\n)+) +" + constant.name() + "\\b").matcher(source);
    assertThat(comment.find()).as("%s needs a comment in %s", constant, SOURCE).isTrue();
    return comment.group(1).replaceAll("\\s*/// ", " ").strip();
  }
}
