package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Seeds;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How `bench/against` judges results and processor times, and what `bench/tables` writes. It
/// starts no node.
@Tag("needs:python3")
final class ComparisonTest {
  /// `old` and `new` are equal results of eight inputs. `revise` changes all of them in form only.
  private static final String RESULTS =
      """
      import contextlib, io, random
      from comparison import report

      def results():
          return {f"{n}.csv": {
              "outcome": "done",
              "types": {"hr": "BIGINT"},
              "tables": {"gaps.csv": {"from": "1, 2", "to": "3, 4"}},
              "report": {"warnings": ["a row is damaged", "a clock steps back"], "persons": [
                  {"name": name, "outcome": "needs_look", "headline": f"HR under {40 + n} at night",
                   "signs": {"SpO2": {"falls": 22, "long": list(range(90))}}}
                  for name in ("Ann", "Bo")]}} for n in range(8)}

      def revise(results):
          for result in results.values():
              for person in result["report"]["persons"]:
                  person["headline"] = person["headline"].replace("at night", "during sleep")
              result["report"]["checks"] = 2
          return results

      def judge(old, new, listed=""):
          with contextlib.redirect_stdout(io.StringIO()) as out:
              print(*report.judge("analyse", old, new, report.read_corrections(listed, ["analyse"])))
          return out.getvalue()

      def explained(printed):
          return "It is right.\\n" + "".join(line for line in printed.splitlines(True) if line[0] == " ")

      old, new = results(), results()
      """;

  @TempDir Path temp;

  @Test
  void aChangedFigureComesBeforeWhatAllInputsShare() throws Exception {
    String printed =
        python(
            """
            revise(new)["3.csv"]["report"]["persons"][1]["signs"]["SpO2"]["falls"] = 79
            print(judge(old, new))
            """);

    assertThat(printed.lines().filter(line -> line.startsWith("    analyse")).map(String::strip))
        .containsExactly(
            "analyse 3.csv report.persons[Bo].signs[SpO2].falls: 22 → 79",
            "analyse * report.persons[].headline: \" at night\" → \" during sleep\"",
            "analyse * report.checks: new");
    assertThat(printed).contains("False analyse: 8 inputs: 0 same, 8 different");
  }

  /// The printed lines explain all that has changed, and no change that is made after them.
  @Test
  void aCorrectionHidesNoOtherChange() throws Exception {
    String search =
        """
        def places(tree):
            for key in tree if isinstance(tree, dict) else range(len(tree)):
                if key != "checks":
                    yield tree, key
                if isinstance(tree[key], (dict, list)) and key != "long":
                    yield from places(tree[key])

        def change(result, mark):
            tree, key = chance.choice(list(places(result))[1:])
            value = tree[key]
            if chance.random() < 0.2:
                del tree[key]
            elif isinstance(value, dict):
                value[f"more{mark}"] = mark
            elif isinstance(value, list):
                tree[key] = value[::-1] if mark == 2 and value != value[::-1] else value + [chance.random()]
            else:
                tree[key] += chance.choice([" not", f" {mark}"]) if isinstance(value, str) else mark

        for _ in range(rounds):
            new = revise(results())
            change(new["0.csv"], 1)
            listed = explained(judge(old, new))
            assert "True analyse" in judge(old, new, listed), judge(old, new, listed)
            change(new[chance.choice(["0.csv", "1.csv"])], 2)
            after = judge(old, new, listed)
            # The second change may undo the first, or change a field that the other build lacks.
            assert "False analyse" in after or "Stale" in after or "more1: new" in listed, (listed, new)
        print("searched")
        """;
    long seed = Seeds.seed("aCorrectionHidesNoOtherChange");
    String start = "chance, rounds = random.Random(" + seed + "), " + Seeds.rounds(40) + "\n";

    assertThat(python(start + search)).isEqualTo("searched\n");
  }

  @Test
  void aFieldThatTheOtherBuildHasElsewhereIsNotNew() throws Exception {
    assertThat(
            python(
                """
                for result in old["0.csv"], new["0.csv"], new["1.csv"]:
                    result["report"]["pause"] = 3.6
                print(judge(old, new, "It is new.\\n  analyse * report.pause: new"))
                """))
        .contains("analyse 1.csv report.pause: (absent) → 3.6", "False analyse");
  }

  @Test
  void aCorrectionNeedsAReasonAndIsStaleWhenItExplainsNothing() throws Exception {
    assertThat(
            python(
                """
                print(judge(old, new, "Why.\\n  analyse 1.csv a: 1 → 2\\n  analyse 99.csv a: 1 → 2"))
                try:
                    judge(old, new, "Why.\\n\\n  analyse 1.csv a: 1 → 2")
                except report.Failed as failure:
                    print(failure)
                """))
        .contains(
            "- analyse 1.csv a: 1 → 2",
            "1 stale, 1 for inputs that were not compared",
            "line 3: it has no reason");
  }

  @Test
  void aCorrectedResultThatIsWrongAgainFails() throws Exception {
    assertThat(
            python(
                """
                for name in "1.csv", "99.csv", "*":
                    listed = {f"analyse {name} falls: 22 → 7": "Why."}
                    print(name, report.judge("analyse", old, new, listed, from_release=True)[0])
                """))
        .contains("1.csv False", "99.csv True", "* True");
  }

  @Test
  void failuresOfBothBuildsAreNotCountedAsTheSameResult() throws Exception {
    assertThat(
            python(
                """
                old["0.csv"] = new["0.csv"] = refused = {"outcome": "failed", "failure": "no rows"}
                print(judge(old, new))
                old["1.csv"] = new["1.csv"] = {"outcome": "broken", "failure": "timed out"}
                print(judge(old, new))
                print(judge({"a": refused}, {"a": refused}))
                """))
        .containsSubsequence(
            "- 0.csv: no rows",
            "True analyse: 8 inputs: 7 same, 0 different, 1 refused alike by both, 0 not compared",
            "timed out",
            "False analyse: 8 inputs: 6 same, 0 different, 1 refused alike by both, 1 not compared",
            "False analyse: 1 inputs",
            "no input gave a result");
  }

  @Test
  void workIsAFindingWhenItIsAboveTheLimitTwice() throws Exception {
    assertThat(
            python(
                """
                from comparison import work
                def verdict(**runs):
                    print(*work.judge(list(runs), lambda rows, _: ((row, runs[row].pop(0)) for row in rows)))
                high, low = [(1.16, 1), (1.16, 1), (0.5, 1)], [(1.14, 1), (1.14, 1), (9, 1)]
                verdict(put=[low], get=[high, low])
                verdict(put=[high, high])
                verdict(put=[high, "no space"])
                """))
        .contains(
            "True work: 2 rows; findings: none; above the limit only once: get\n",
            "False work: 1 rows; findings: put\n",
            "False work: 1 rows; findings: none; not measured: put\n");
  }

  @Test
  void aTableOfTheBenchmarksIsReplacedOnlyByACompleteOne() throws Exception {
    assertThat(
            python(
                """
                import os, pathlib, runpy
                rewrite = runpy.run_path(os.environ["PYTHONPATH"] + "/tables")["rewrite"]
                def text(*tables):
                    return "".join(f"```bench\\n{c}\\n```\\n\\n| {t} |\\n\\nText.\\n" for c, t in zip(commands, tables))
                commands = ["echo busy; echo '| new |'", "echo '| new | - |'", "echo '| new |'; exit 1", "true"]
                page = pathlib.Path("page.md")
                page.write_text(text("old", "old", "old", "old"))
                failed = rewrite([(page, command) for command in commands], {})
                print(failed == commands[1:], page.read_text() == text("new", "old", "old", "old"))
                """))
        .endsWith("True True\n");
  }

  private String python(String script) throws Exception {
    Cli.Result result =
        Cli.of(temp, temp)
            .shell(
                Map.of("SCRIPT", RESULTS + script.replace("→", "\\N{RIGHTWARDS ARROW}")),
                "PYTHONPATH=\"${MILLRACE%/*}/bench\" python3 -B -X utf8 -c \"$SCRIPT\"");
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }
}
