package dev.millrace.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.s3.MinioServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The commands of the README and the tutorials. It also checks the manual's index.
final class TutorialsTest {
  private static final String LOG = "docs/examples/samples/server.log";

  /// A page that has at most this many lines only says where its subject has moved.
  private static final int POINTER_LINES = 3;

  @TempDir Path folder;

  @Test
  void theFirstCommandOfTheReadmePrintsWhatTheReadmeShows() throws Exception {
    List<String> commands = PageCommands.blocks("README.md", "sh").getFirst().lines().toList();
    assertThat(commands).hasSize(2).last().asString().isEqualTo("./check");
    try (PageCommands reader = new PageCommands(folder)) {
      assertThat(reader.run(commands.getFirst(), Map.of()).strip())
          .isEqualTo(PageCommands.blocks("README.md", "text").getFirst().strip());
    }
  }

  @Test
  @Tag("needs:zstd")
  void aFileIsCompressedAndShared() throws Exception {
    try (PageCommands reader = new PageCommands(folder)) {
      reader.follow("docs/start-compress.md", Map.of());
      assertThat(reader.run("zstd -dc received.zst", Map.of()))
          .isEqualTo(Files.readString(folder.resolve(LOG)));
    }
  }

  @Test
  void aFolderOfRecordingsIsAnalysed() throws Exception {
    try (PageCommands reader = new PageCommands(folder)) {
      reader.follow("docs/start-analyse.md", Map.of());
      assertThat(Files.readAllLines(folder.resolve("results/bed-1/cleaned.csv"))).hasSize(1 + 120);
    }
  }

  @Test
  @Tag("slow")
  @Tag("needs:sandbox")
  @Tag("needs:python3")
  void theTutorialsWithoutMinioFollowEachOtherInOneHome() throws Exception {
    try (PageCommands reader = new PageCommands(folder)) {
      follow(reader, Map.of(), "compress", "script", "analyse");
      assertThat(folder.resolve("figures/cohort.csv"))
          .content()
          .containsOnlyOnce("the lab's script reports: HR rises");
    }
  }

  @Test
  @Tag("release")
  @Tag("needs:sandbox")
  @Tag("needs:python3")
  @Tag("needs:micromamba")
  @Tag("fetch:s3-tools")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void allTutorialsFollowEachOtherInOneHome() throws Exception {
    try (var minio = new MinioServer(folder);
        PageCommands reader = new PageCommands(folder)) {
      follow(reader, minio.tutorialVariables(), "compress", "script", "analyse", "minio");
      assertThat(folder.resolve("copy/bed-3.csv"))
          .hasSameBinaryContentAs(folder.resolve("docs/examples/samples/recordings/bed-3.csv"));
    }
  }

  private static void follow(PageCommands reader, Map<String, String> variables, String... names)
      throws Exception {
    for (String name : names) {
      reader.follow("docs/start-" + name + ".md", variables);
      assertThat(reader.nodeRuns()).as("a node runs after the tutorial '%s'", name).isFalse();
    }
  }

  @Test
  void theIndexLeadsToEveryPage() throws Exception {
    Path docs = Path.of("../../docs");
    String index = Files.readString(docs.resolve("README.md"));
    for (String part : List.of("", "reference/", "design/")) {
      List<String> links = new ArrayList<>();
      try (var pages = Files.newDirectoryStream(docs.resolve(part), "[a-z]*.md")) {
        for (Path page : pages) {
          if (Files.readAllLines(page).size() > POINTER_LINES) {
            links.add("](" + part + page.getFileName() + ")");
          }
        }
      }
      assertThat(index).contains(links);
    }
  }
}
