package dev.millrace.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the advice in messages about a damaged catalog. No recommended command may destroy
/// anything, and another command must restore what was replaced.
@Tag("full")
final class CatalogRepairTest {
  private static final String SMALL = "a file of up to 4 KiB, which no chunk knows";

  @TempDir Path temp;
  private Cli cli;

  @BeforeEach
  void fill() throws Exception {
    cli = Cli.of(temp.resolve("home"), temp);
    Path small = Files.writeString(temp.resolve("small"), SMALL);
    Path large = Files.write(temp.resolve("large"), new byte[10_000]);
    done("mb", "lab");
    done("put", small.toString(), "lab/small");
    done("put", large.toString(), "lab/large");
  }

  private Cli.Result done(String... arguments) throws Exception {
    Cli.Result result = cli.call(arguments);
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }

  private String refused(String... arguments) throws Exception {
    Cli.Result result = cli.call(arguments);
    assertThat(result.status()).as(result.out()).isEqualTo(1);
    assertThat(result.errorLine()).startsWith("millrace: ").doesNotContain("\n");
    assertThat(replaced()).isEmpty();
    return result.errorLine();
  }

  private List<Path> replaced() throws Exception {
    try (Stream<Path> files = Files.list(cli.home())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("catalog.replaced-"))
          .sorted()
          .toList();
    }
  }

  private void loseCatalog() throws Exception {
    LoopDisk.run("rm", "-rf", cli.home().resolve("catalog").toString());
  }

  @Test
  void aMomentThatIsTooEarlyNamesTheEarliest() throws Exception {
    String message = refused("catalog", "restore", "--to", "2001-01-01T00:00:00Z");
    assertThat(message).contains("the earliest moment that can be restored is ");
    assertThat(message).doesNotContain("rebuild");
    String earliest = message.replaceAll(".*--to (\\S+)'.*", "$1");
    done("catalog", "restore", "--to", earliest);
  }

  @Test
  void aRebuildRefusesWhileThereIsSomethingBetter() throws Exception {
    assertThat(refused("catalog", "rebuild"))
        .contains("it is complete", "versions of files of up to 4 KiB (1)", "--force");
    loseCatalog();
    assertThat(refused("catalog", "rebuild"))
        .contains("there is a copy of it", "millrace catalog restore", "--force");
    done("catalog", "restore");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
  }

  @Test
  void aRestoreRefusesWhileTheCatalogIsWholeAndNewer() throws Exception {
    assertThat(refused("catalog", "restore")).contains("it is complete, and newer", "--to TIME");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
  }

  @Test
  void whatAForcedRebuildReplacedComesBackAndStays() throws Exception {
    Cli.Result rebuilt = done("catalog", "rebuild", "--force");
    assertThat(rebuilt.out())
        .contains("files of up to 4 KiB", "versions of files of up to 4 KiB (1)", "catalog undo");
    assertThat(cli.call("get", "lab/small").status()).isEqualTo(1);
    assertThat(replaced()).hasSize(1);
    Cli.Result undone = done("catalog", "undo");
    assertThat(undone.out())
        .contains("versions: 2", "without bytes: 0", "is the current catalog again");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
    // It is the newest catalog again, so a restore uses its copy.
    loseCatalog();
    done("catalog", "restore");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
    // The catalog that the undo replaced also has a name, by which it can be restored.
    Path rebuiltOne = replaced().getFirst();
    done("catalog", "undo", rebuiltOne.getFileName().toString());
    assertThat(cli.call("get", "lab/small").status()).isEqualTo(1);
    done("catalog", "undo");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
  }

  @Test
  void aReplacedCatalogThatWasMovedBackByHandIsTheNewestAgain() throws Exception {
    done("catalog", "rebuild", "--force");
    done("put", temp.resolve("large").toString(), "lab/into-the-rebuilt-one");
    Path aside = replaced().getFirst();
    loseCatalog();
    Files.move(aside, cli.home().resolve("catalog"));
    done("put", temp.resolve("large").toString(), "lab/later");
    loseCatalog();
    done("catalog", "restore");
    assertThat(done("get", "lab/small").out()).isEqualTo(SMALL);
    assertThat(done("ls", "lab").out()).contains("later").doesNotContain("into-the-rebuilt-one");
  }

  @Test
  void withoutAReplacedCatalogThereIsNothingToPutBack() throws Exception {
    assertThat(refused("catalog", "undo")).contains("there is nothing to undo");
    done("catalog", "rebuild", "--force");
    Cli.Result unknown = cli.call("catalog", "undo", "catalog.replaced-1");
    assertThat(unknown.status()).isEqualTo(1);
    assertThat(unknown.errorLine()).contains("use one of " + replaced().getFirst().getFileName());
  }
}
