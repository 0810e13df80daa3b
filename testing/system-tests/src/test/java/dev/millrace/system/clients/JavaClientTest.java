package dev.millrace.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds the manual's Java example outside the reactor, and runs it against a node.
final class JavaClientTest {
  /// Installs the client into a temporary Maven repository, which borrows all other libraries from
  /// the user's own.
  private static final String BUILD =
      """
      set -e
      root=${MILLRACE%/*}
      version=$(sed -n '/<version>/{s:.*<version>\\(.*\\)</version>.*:\\1:p;q}' "$root/pom.xml")
      mkdir repository
      ln -s "${JUNIT_JAR%/org/junit/*}"/* repository/
      rm -f repository/dev
      install -D "$root/pom.xml" repository/dev/millrace/millrace/$version/millrace-$version.pom
      for module in plugin core/{base,model,http,client}; do
        name=millrace-${module##*/}
        artifact=repository/dev/millrace/$name/$version/$name-$version
        install -D "$root/$module/pom.xml" $artifact.pom
        cp "$root/node/target/millrace/lib/$name-$version.jar" $artifact.jar
      done
      cp -r "$root"/docs/examples/java-client/{pom.xml,src} .
      MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -q -Dmaven.repo.local="$PWD/repository" compile dependency:copy-dependencies
      """;

  private static final String RUN =
      """
      echo more words >> notes.txt
      read -r _ url _ < home/node
      "$JAVA_HOME/bin/java" -cp 'target/classes:target/dependency/*' org.example.WordCount "$url" home/token notes.txt
      """;

  @Test
  @Tag("full")
  void theExampleUploadsAFileAndPrintsTheResultOfItsJob(@TempDir Path temp) throws Exception {
    Cli cli = Cli.of(temp.resolve("home"), temp);
    Path junit = Path.of(Test.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Cli.Result build = cli.shell(Map.of("JUNIT_JAR", junit.toString()), BUILD);
    assertThat(build.status()).as(build.out() + build.err()).isZero();

    try (UpNode _ = UpNode.start(cli)) {
      assertThat(cli.shell(RUN + RUN))
          .isEqualTo(new Cli.Result(0, "2 notes.txt\n4 notes.txt\n", ""));
      assertThat(cli.call("get", "examples/notes.txt.count").out()).isEqualTo("4 notes.txt\n");
    }
  }

  @Test
  void theManualQuotesTheExampleWithTheCurrentVersion() throws Exception {
    String page = Files.readString(Checkout.resolve("docs/java.md"));
    Path example = Checkout.resolve("docs/examples/java-client");
    String version = between(Files.readString(Checkout.resolve("pom.xml")), "<version>", "<");

    assertThat(example.resolve("src/main/java/org/example/WordCount.java"))
        .content()
        .containsIgnoringWhitespaces(between(page, "```java", "```"));
    assertThat(example.resolve("pom.xml"))
        .content()
        .contains(version)
        .containsIgnoringWhitespaces(between(page, "```xml", "```"));
  }

  private static String between(String text, String start, String end) {
    int from = text.indexOf(start) + start.length();
    return text.substring(from, text.indexOf(end, from));
  }
}
