package dev.millrace.system.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Program;
import dev.millrace.model.ProgramSetting;
import dev.millrace.testkit.Checkout;
import java.io.IOException;
import java.lang.reflect.RecordComponent; // NOLINT: a new option must be noticed
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Makes a new way of running code fail the build until it joins [AbstractRunContractTest].
///
/// It can appear as a type of program, as an option of a command, or as a package that submits
/// jobs. Add it to [RunKind], or list it here if it neither starts, ends nor publishes runs in a
/// way of its own.
final class RunKindTest {
  private static final String ADVICE =
      "add a RunKind, or explain in RunKindTest why none is needed";

  private static final Map<String, RunKind> SELECTING_OPTIONS =
      Map.of(
          "command",
          RunKind.COMMAND,
          "files",
          RunKind.FILES,
          "each",
          RunKind.EACH,
          "callGroup",
          RunKind.CALL,
          "step",
          RunKind.STEP);

  /// These only change what a run reads, how often it happens, or what its output is called.
  private static final String OTHER_OPTIONS =
      "cut reduce shipped settings environment okStatuses unpack keepHeader asFile with"
          + " headerPrefix keepBraces companions environmentArchive rows byKey keySeparator"
          + " outputExtension";

  private static final Map<String, RunKind> SUBMITTING_PACKAGES =
      Map.of("cli/jobs", RunKind.COMMAND, "rules", RunKind.RULE);

  /// These pass on or repeat the requests of others, offer the options of `run` in a form, or
  /// submit only queries and built-in programs.
  private static final String OTHER_PACKAGES =
      "client client/api records rights/guard balancer/admission balancer/reuse"
          + " console/jobs console/sql sql analysis/run";

  private static final List<String> PRODUCT_FOLDERS =
      List.of("core", "store", "jobs", "services", "frontends", "process", "node");

  private static final Pattern SUBMISSION =
      Pattern.compile("new (Jobs\\.)?JobRequest\\(|JobRequest\\.[a-z]\\w*\\(");

  @Test
  void onlyCommandsRunTheCodeOfUsers() {
    assertThat(Program.class.getPermittedSubclasses())
        .as(ADVICE)
        .containsExactlyInAnyOrder(Program.Instruction.class, Program.Executable.class);
  }

  @Test
  void everyOptionOfACommandIsClassified() {
    Stream<String> options =
        Stream.concat(
            Stream.of(Program.Executable.class.getRecordComponents()).map(RecordComponent::getName),
            ProgramSetting.all().stream().map(ProgramSetting::name));

    assertThat(options)
        .as(ADVICE)
        .containsExactlyInAnyOrderElementsOf(all(SELECTING_OPTIONS, OTHER_OPTIONS));
  }

  @Test
  void everyPackageThatSubmitsJobsIsClassified() throws IOException {
    Set<String> packages = new HashSet<>();
    for (String folder : PRODUCT_FOLDERS) {
      for (Path file : sources(Checkout.resolve(folder))) {
        if (SUBMISSION.matcher(Files.readString(file)).find()) {
          packages.add(file.toString().replaceFirst(".*/java/dev/millrace/(.*)/[^/]*", "$1"));
        }
      }
    }

    assertThat(packages)
        .as(ADVICE)
        .containsExactlyInAnyOrderElementsOf(all(SUBMITTING_PACKAGES, OTHER_PACKAGES));
  }

  private static List<Path> sources(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java")).toList();
    }
  }

  private static List<String> all(Map<String, RunKind> kinds, String others) {
    return Stream.concat(kinds.keySet().stream(), Stream.of(others.split(" "))).toList();
  }
}
