package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell.Outcome;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.help.OptionLine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the command line says when it is asked: pages, lists, and what was meant.
final class HelpTest {
  @TempDir Path folder;
  private Shell shell = new Shell(Path.of(""));

  @BeforeEach
  void open() {
    shell = new Shell(folder);
  }

  @Test
  void everyCommandHasAPageWithItsOptionsAndCommonOnesAreExplainedOnce() {
    String overview = shell.run("help").out();
    for (OptionLine common : Syntax.commonOptionLines()) {
      assertThat(overview).contains(common.label());
      assertThat(overview.replaceAll("\\s+", " ")).contains(common.text());
    }
    for (String name : Commands.names()) {
      String page = shell.run("help", name).out();
      assertThat(page).isEqualTo(shell.run(name, "--help").out()).contains("millrace " + name);
      assertThat(page.lines()).allMatch(line -> line.length() <= 100);
      for (OptionLine option : CommandPages.syntax(name).page().options()) {
        assertThat(page).contains(option.label());
      }
      for (OptionLine common : Syntax.commonOptionLines()) {
        assertThat(page).contains(common.longName());
        assertThat(page.replaceAll("\\s+", " ")).doesNotContain(common.text());
      }
      assertThat(overview).contains("millrace " + name);
    }
    assertThat(shell.opened).isZero();
  }

  @Test
  void theListOfCommandsIsGroupedBySubject() {
    String overview = shell.run("help").out();
    assertThat(overview)
        .contains("\n\nFiles:\n  millrace put ", "\n\nJobs:\n  millrace run ")
        .containsSubsequence("\nBuckets:\n", "  millrace mb ", "\nJobs:\n");
    assertThat(Commands.names()).doesNotHaveDuplicates();
  }

  @Test
  void everyProgramIsExplainedWithAnExampleAndWithoutANode() {
    for (String[] asked :
        List.of(
            new String[] {"run", "split", "--help"},
            new String[] {"run", "split", "-l", "3", "f", "--help"},
            new String[] {"run", "-o", "x", "split", "--help"},
            new String[] {"help", "split"},
            new String[] {"help", "run", "split"})) {
      Outcome page = shell.run(asked);
      assertThat(page.status()).isZero();
      assertThat(page.out())
          .startsWith("Usage: millrace run split [-l N] INPUT… [-o OUT]\nCuts\n")
          .contains("\n  -l, --lines=N  The number of lines in each file\n")
          .contains("\nExample:\n  millrace run split -l 10 f -o mr://box/f/\n");
    }
    assertThat(shell.run("run", "checksum", "--help").out())
        .as("an example made of the usage")
        .contains("\n  md5|sha256  Which (default: sha256)\n")
        .contains("\nExample:\n  millrace run checksum INPUT\n");
    assertThat(shell.opened).isZero();
  }

  @Test
  void aCommandOfOnesOwnIsExplainedToo() {
    for (String[] asked :
        List.of(
            new String[] {"run", "--exec", "--help"},
            new String[] {"run", "--exec", "wc", "f", "--help"},
            new String[] {"run", "--exec=wc", "-h"},
            new String[] {"help", "run", "--", "--exec"})) {
      assertThat(shell.run(asked).out())
          .startsWith("Usage: millrace run --exec CMD [OPTION]… INPUT… [-o OUT]\n")
          .contains("--reduce=CMD")
          .contains("\nExamples:\n");
    }
    assertThat(shell.run("run", "--help").out())
        .isEqualTo(shell.run("run", "-o", "x", "--help").out())
        .contains("\nOptions with --exec:\n");
    assertThat(shell.opened).isZero();
  }

  @Test
  void aWordAfterTwoHyphensAsksForNothing() {
    assertThat(shell.run("run", "count", "--", "--help").err()).contains("--help: no such file");
  }

  @Test
  void runAloneListsTheProgramsWithALineEach() {
    Outcome list = shell.run("run");
    assertThat(list.status()).isZero();
    assertThat(list.err()).isEmpty();
    assertThat(list.out())
        .startsWith("Programs:\n")
        .contains("\n  count       Counts as wc\n")
        .contains("\n  --exec CMD  ")
        .doesNotContain("wait");
    assertThat(shell.run("run", "--json").json()).hasSize(5);
    assertThat(shell.opened).isZero();
  }

  @Test
  void aCallerWithoutAHomeIsAnsweredToo() {
    shell.environment.clear();
    shell.environment.put("HOME", "");
    assertThat(shell.run("run").out()).startsWith("Programs:\n");
    assertThat(shell.run("run", "count", "--help").out()).startsWith("Usage: millrace run count ");
    assertThat(shell.run("help", "--man").status()).isZero();
  }

  @Test
  void programsOfPluginsAreListedAndExplained() {
    shell.plugins = true;
    assertThat(shell.run("run").out()).contains("\n  wait        Waits\n");
    for (String[] asked :
        List.of(new String[] {"run", "wait", "--help"}, new String[] {"help", "wait"})) {
      assertThat(shell.run(asked).out())
          .startsWith("Usage: millrace run wait INPUT… [-o OUT]\n")
          .contains("\nExample:\n  millrace run wait INPUT\n");
    }
  }

  @Test
  void programsOfOtherNodesAreListedButCompletionAsksNoCluster() {
    shell.cluster = true;
    assertThat(shell.run("completion", "bash").status()).isZero();
    assertThat(shell.opened).isZero();
    assertThat(shell.run("run").out()).contains("  wait        Waits");
    assertThat(shell.run("help", "wait").out()).startsWith("Usage: millrace run wait ");
  }

  @Test
  void aNearMissLeadsToWhatWasMeant() {
    assertSuggests("help", "lss", "did you mean 'ls'? (see 'millrace help')");
    assertSuggests("help", "coutn", "did you mean 'run count'?");
    assertSuggests("help", "list", "did you mean 'ls'?");
    assertThat(shell.run("help", "nosuch").err())
        .isEqualTo("millrace: help: no command or program 'nosuch': see 'millrace help'\n");
    assertThat(shell.run("list").err())
        .isEqualTo("millrace: list: no such command: did you mean 'ls'? (see 'millrace help')\n");
    assertThat(shell.run("count", "f").err()).contains("did you mean 'run count'?");
    assertThat(shell.run("upload").err()).contains("did you mean 'put'?");
    assertThat(shell.run("get", "--ouput", "f", "b/k").err())
        .contains("did you mean '--output'? (see 'millrace help get')");
    assertThat(shell.run("catalog", "restor").err()).contains("did you mean 'restore'?");
    Outcome program = shell.run("run", "coutn", "--help");
    assertThat(program.status()).isEqualTo(1);
    assertThat(program.err())
        .isEqualTo("millrace: program 'coutn': no such program: did you mean 'count'?\n");
    assertThat(shell.opened).isZero();
  }

  private void assertSuggests(String command, String word, String suggestion) {
    Outcome outcome = shell.run(command, word);
    assertThat(outcome.status()).isEqualTo(2);
    assertThat(outcome.err()).contains(suggestion).hasLineCount(1);
  }
}
