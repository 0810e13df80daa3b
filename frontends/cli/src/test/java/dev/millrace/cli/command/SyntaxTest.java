package dev.millrace.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.cli.help.PageText;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SyntaxTest {
  private static Syntax syntax() {
    return new Syntax("try", "Tries things")
        .flag("All of them", "-a", "--all")
        .value("OUT", "Where to; " + "a long explanation ".repeat(8).strip(), "-o", "--output")
        .values("FILE", "Send a file along", "--ship")
        .value("SOMETHING-LONG", "A label that is too long", "--with-a-long-name")
        .words("WORD…", 1, 3, "What to try");
  }

  private static Arguments parse(String... args) {
    return syntax().parse(List.of(args));
  }

  private static void refused(String message, String... args) {
    assertThatThrownBy(() -> parse(args))
        .as(String.join(" ", args))
        .isInstanceOf(UsageException.class)
        .hasMessage(message);
  }

  @Test
  void readsOptionsInEveryForm() {
    for (List<String> args :
        List.of(
            List.of("-o", "x", "w"),
            List.of("-ox", "w"),
            List.of("-o=x", "w"),
            List.of("w", "--output", "x"),
            List.of("--output=x", "w"),
            List.of("w", "--all", "--output=x"),
            List.of("w", "-ao", "x"))) {
      Arguments arguments = syntax().parse(args);
      assertThat(arguments.value("--output")).as(args.toString()).contains("x");
      assertThat(arguments.value("-o")).contains("x");
      assertThat(arguments.words()).containsExactly("w");
      assertThat(arguments.flag("--json")).isFalse();
    }
    assertThat(parse("w", "-a").flag("--all")).isTrue();
    assertThat(parse("w", "--output=").value("-o")).contains("");
    assertThat(parse("w", "--output=a=b").value("-o")).contains("a=b");
    assertThat(parse("w", "-o", "'x'").value("-o")).as("quotes are the shell's").contains("'x'");
    assertThat(parse("w").value("--output")).isEmpty();
    assertThat(parse("--ship", "a", "w", "--ship=b").values("--ship")).containsExactly("a", "b");
    assertThat(parse("w").values("--ship")).isEmpty();
  }

  @Test
  void wordsMayLookLikeOptionsAfterTwoHyphensAndStandAlone() {
    assertThat(parse("-", "--", "-x", "--all").words()).containsExactly("-", "-x", "--all");
    assertThat(parse("--", "-a").flag("-a")).isFalse();
    assertThat(parse("", "ü").words()).containsExactly("", "ü");
  }

  @Test
  void namesTheActionsOfAnOptionThatIsGivenAlone() {
    Syntax users =
        new Syntax("users", "")
            .flag("", "--role")
            .actions("ls", "add NAME --role", "set NAME --role")
            .actionWords("");
    assertThatThrownBy(() -> users.parse(List.of("--role")).action())
        .hasMessageStartingWith("--role works only with 'add' or 'set'");
    assertThatThrownBy(() -> users.parse(List.of("bob")).action())
        .hasMessageEndingWith("use ls, add or set");
  }

  @Test
  void saysWhatIsWrong() {
    refused("unknown option '--al': did you mean '--all'?", "w", "--al");
    refused("unknown option '--outpt=file': did you mean '--output'?", "w", "--outpt=file");
    refused("unknown option '--every'", "w", "--every");
    refused("unknown option '-x': names that begin with '-' must come after '--'", "-x", "w");
    refused("option '--all' takes no value: omit '=' and what follows", "w", "--all=yes");
    refused("option '--output' needs a value: add one after it", "w", "-o");
    refused("option '--output' needs a value: add one after it", "w", "-o", "--all");
    refused("option '--output' is given twice: use only one of them", "w", "-o", "x", "--output=y");
    refused("option '--all' is given twice: use only one of them", "w", "-a", "--all");
    refused("too few arguments: expected WORD…", "--all");
    refused("unexpected argument '4': remove it", "1", "2", "3", "4");
  }

  @Test
  void afterTheFirstWordEverythingIsVerbatimUnlessAnOptionIsGiven() {
    Syntax run = syntax().words("WORD…", 0, Syntax.ANY, "").verbatimAfterFirstWordUnless("--ship");
    Arguments verbatim = run.parse(List.of("--all", "grep", "-i", "--", "--all", "-o"));
    assertThat(verbatim.words()).containsExactly("grep", "-i", "--", "--all", "-o");
    assertThat(verbatim.flag("--all")).isTrue();
    assertThat(run.parse(List.of("w", "--all", "--ship=f")).words()).containsExactly("w");
    assertThatThrownBy(() -> run.parse(List.of("--bogus", "grep")))
        .hasMessageStartingWith("unknown option '--bogus'");
  }

  @Test
  void thePageFitsAndExplainsAll() {
    String page = PageText.of(syntax().page(), Syntax.commonOptionLines());
    assertThat(page).startsWith("Usage: millrace try [OPTION]… WORD…\nTries things\n\n");
    assertThat(page)
        .contains("\n  -o, --output=OUT  Where to; a long explanation")
        .contains("\n      --ship=FILE   Send a file along; can be repeated\n")
        .contains("\n      --with-a-long-name=SOMETHING-LONG\n                    A label that");
    assertThat(page.lines())
        .allMatch(line -> line.length() <= 100 && line.equals(line.stripTrailing()));
    assertThat(page.lines().map(String::strip).filter(line -> line.startsWith("-")))
        .hasSize(4)
        .isSortedAccordingTo((a, b) -> longName(a).compareTo(longName(b)));
  }

  private static String longName(String line) {
    return line.substring(line.indexOf("--")).replaceFirst("[ =].*", "");
  }

  private static String action(String line, String... usages) {
    Syntax syntax = syntax().actions(usages).words("", 0, Syntax.ANY, "");
    return syntax.parse(line.isEmpty() ? List.of() : List.of(line.split(" ", -1))).action();
  }

  @Test
  void choosesAnActionAndChecksItsArguments() {
    assertThat(action("", "ls", "rm ID")).isEqualTo("ls");
    assertThat(action("--all", "", "rm ID")).isEmpty();
    assertThat(action("lab/a --all", "KEY --all", "rm ID")).isEmpty();
    assertThat(action("rm 1 2", "KEY", "rm ID…")).isEqualTo("rm");
    for (String line : List.of("rm", "rm 1 2 3", "mv 1", "--all", "ls --all", " 1")) {
      assertThatThrownBy(() -> action(line, "", "ls", "rm ID [WHY] --all"))
          .as(line)
          .isInstanceOf(UsageException.class);
    }
  }

  @Test
  void aLifetimeNeedsAUnit() {
    assertThat(parse("w", "-o02s").lifetimeMillis("-o", "never")).contains(2000L);
    assertThat(parse("w", "-onever").lifetimeMillis("-o", "never")).contains(0L);
    for (String text : List.of("30", "0d", "3x", "")) {
      assertThatThrownBy(() -> parse("w", "--output=" + text).lifetimeMillis("-o", "never"))
          .hasMessageContaining("use a time such as");
    }
  }

  /// `job` has a flag `--wait`, which hides the common option of that name.
  @Test
  void aFlagIsNotAWrongDuration() {
    assertThat(parse("w", "--all").duration("--all", "1s")).isEmpty();
  }
}
