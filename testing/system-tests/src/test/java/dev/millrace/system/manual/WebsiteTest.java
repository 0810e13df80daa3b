package dev.millrace.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds the manual with MkDocs, which treats every warning as an error.
@Tag("slow")
@Tag("needs:micromamba")
@Tag("fetch:mkdocs")
final class WebsiteTest {
  @TempDir Path temp;

  @Test
  void theManualBuildsWithASidebarSearchAndLinksToTheSources() throws Exception {
    Cli.Result built =
        Cli.of(temp, temp)
            .shell(
                "REPOSITORY_URL=https://example.org/millrace"
                    + " \"${MILLRACE%/*}\"/testing/manual/run build --site-dir \"$PWD/site\"");

    assertThat(built.status()).as(built.err()).isZero();
    assertThat(temp.resolve("site/index.html"))
        .content()
        .contains("href=\"backup.html\" class=\"md-nav__link\"")
        .contains("href=\"https://example.org/millrace/blob/HEAD/ARCHITECTURE.md");
    assertThat(temp.resolve("site/search/search_index.json"))
        .content()
        .contains("upgrade.html#rolling-back");
  }
}
