package dev.millrace.system.manual;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The parts of the manual that a reader can type from top to bottom. The pipeline tutorial needs
/// an engine, an image and FUSE, so `WorkflowsTest` follows it.
public enum Tutorial {
  /// The part of the quick start that needs neither Python nor a sandbox. It leaves a node running.
  STORE_AND_SHARE("docs/quick-start.md", "Store a file", "Store a result", "Share the result"),
  QUICK_START("docs/quick-start.md"),
  ANALYSIS("docs/analysis.md"),
  MINIO("docs/s3.md", "A trial run");

  private final String page;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> sections;

  Tutorial(String page, String... sections) {
    this.page = page;
    this.sections = List.of(sections);
  }

  public void follow(PageCommands reader, Map<String, String> variables)
      throws IOException, InterruptedException {
    reader.follow(page, sections, variables);
  }
}
