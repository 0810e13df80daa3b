package dev.millrace.system.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.api.JsonObject;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the same job again on the real command line, and explains and verifies its answer.
@Tag("full")
@Tag("needs:sandbox")
final class ReuseTest {
  @TempDir Path temp;

  private static Cli.Result done(Cli.Result result) {
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result;
  }

  private static JsonObject json(Cli.Result result) {
    return JsonObject.parse(done(result).out().getBytes(StandardCharsets.UTF_8));
  }

  private Cli makeHome() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    Path text = temp.resolve("text");
    Files.writeString(
        text, "The mill grinds slowly, but it grinds exceedingly small.\n".repeat(5000));
    done(cli.call("mb", "lab"));
    done(cli.call("put", text.toString(), "lab/text"));
    return cli;
  }

  @Test
  void anAnswerOutlivesItsProcess() throws Exception {
    tellTheStory(makeHome());
  }

  @Test
  void aRunningNodeDoesTheSame() throws Exception {
    Cli cli = makeHome();
    try (UpNode _ = UpNode.start(cli)) {
      tellTheStory(cli);
    }
  }

  private void tellTheStory(Cli cli) throws Exception {
    JsonObject first =
        json(cli.call("run", "compress", "mr://lab/text", "-o", "mr://lab/one.zst", "--json"));
    assertThat(first.has("reusedFrom")).isFalse();
    JsonObject again =
        json(cli.call("run", "compress", "mr://lab/text", "-o", "mr://lab/two.zst", "--json"));
    assertThat(again.text("reusedFrom")).isEqualTo(first.text("id"));
    done(cli.call("get", "lab/one.zst", "-o", "one.zst"));
    done(cli.call("get", "lab/two.zst", "-o", "two.zst"));
    assertThat(temp.resolve("two.zst")).hasSameBinaryContentAs(temp.resolve("one.zst"));
    // On standard output the answer is the same.
    String count = done(cli.call("run", "count", "mr://lab/text")).out();
    assertThat(done(cli.call("run", "count", "mr://lab/text")).out()).isEqualTo(count);

    JsonObject made = json(cli.call("stat", "lab/two.zst", "--json")).object("provenance");
    assertThat(made.text("job")).isEqualTo(again.text("id"));
    assertThat(made.text("computedBy")).isEqualTo(first.text("id"));
    assertThat(made.text("programDigest")).hasSize(64);
    assertThat(made.objects("inputs", input -> input.text("key"))).containsExactly("text");
    assertThat(made.texts("nodes")).hasSize(1);
    assertThat(done(cli.call("explain", "lab/two.zst")).out())
        .contains("program   compress")
        .contains("from      job " + first.text("id") + ", all of it")
        .contains("input     lab/text@");
    assertThat(done(cli.call("verify", "lab/two.zst")).out()).startsWith("lab/two.zst: equal");
    assertThat(json(cli.call("stat", "lab/one.zst", "--json")).has("provenance")).isTrue();

    JsonObject fresh =
        json(
            cli.call(
                "run",
                "--fresh",
                "compress",
                "mr://lab/text",
                "-o",
                "mr://lab/three.zst",
                "--json"));
    assertThat(fresh.has("reusedFrom")).isFalse();
    done(cli.call("cp", "lab/one.zst", "lab/copy.zst"));
    assertThat(done(cli.call("explain", "lab/copy.zst")).out()).contains(first.text("id"));
    String folder = done(cli.call("run", "count", "-l", "mr://lab/")).out();
    assertThat(folder.lines().map(String::strip)).contains("5000 mr://lab/text");
    Cli.Result stored = cli.call("verify", "lab/text");
    assertThat(stored.status()).isEqualTo(1);
    assertThat(stored.errorLine()).contains("lab/text: it is not the result of a job");
  }

  @Test
  void filesAreGivenAgainAndAnAddedInputOfAReducedCommandComputesOnlyItself() throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    Files.writeString(temp.resolve("text"), "one two three\n".repeat(5000));
    done(cli.call("mb", "lab"));
    done(cli.call("put", "text", "lab/t/a"));
    JsonObject first =
        json(cli.call("run", "split", "-l", "2000", "mr://lab/t/a", "-o", "mr://lab/p/", "--json"));
    JsonObject again =
        json(cli.call("run", "split", "-l", "2000", "mr://lab/t/a", "-o", "mr://lab/q/", "--json"));
    assertThat(first.has("reusedFrom")).isFalse();
    assertThat(again.text("reusedFrom")).isEqualTo(first.text("id"));
    assertThat(done(cli.call("get", "lab/q/", "-o", "back")).err()).isEmpty();
    assertThat(
            done(cli.shell("cat back/xaa back/xab back/xac | cmp - text && ls back | wc -l")).out())
        .isEqualTo("3\n");
    assertThat(done(cli.call("verify", "lab/q/xab")).out()).startsWith("lab/q/xab: equal");

    String[] sum = {
      "run",
      "--reuse",
      "--exec",
      "grep -c two",
      "--reduce",
      "awk '{s += $1} END {print s}'",
      "mr://lab/t/",
      "-o",
      "mr://lab/sum",
      "--json"
    };
    JsonObject one = json(cli.call(sum));
    done(cli.call("put", "text", "lab/t/b"));
    JsonObject both = json(cli.call(sum));
    assertThat(done(cli.call("explain", "lab/sum")).out())
        .contains("from      job " + one.text("id") + ", unchanged inputs");
    assertThat(both.has("reusedFrom")).isFalse();
    assertThat(done(cli.call("get", "lab/sum")).out()).isEqualTo("10000\n");
    assertThat(done(cli.call("verify", "lab/sum")).out()).startsWith("lab/sum: equal");
  }
}
