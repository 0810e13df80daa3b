package dev.millrace.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A home of an ordinary user with files that belong to another user, or that the user may not
/// access. The message must give the real reason, and its advice must not lose a byte.
@Tag("full")
@Tag("needs:root")
final class HomeRightsTest {
  private static final String SMALL = "up to 4 KiB lie in the catalog";

  @TempDir Path temp;
  private Cli user;
  private Cli root;

  @BeforeEach
  void fill() throws Exception {
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path own = Files.createDirectories(temp.resolve("own"));
    Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path file = Files.writeString(temp.resolve("small"), SMALL);
    root = Cli.of(own.resolve("home"), temp);
    user = root.wrappedBy("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups");
    done(user.run("mb", "lab"));
    done(user.run("put", file.toString(), "lab/small"));
  }

  private static Cli.Result done(Cli.Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }

  private void refused(Cli.Result result, String what) {
    assertThat(result.status()).as(result.out()).isEqualTo(1);
    assertThat(result.errorLine())
        .startsWith("millrace: file " + root.home())
        .contains("permission denied", what)
        .doesNotContain("rebuild", "CORRUPT", "\n");
  }

  @Test
  void aHomeThatRootOpenedOnceIsNamedAndTheRemedyHelps() throws Exception {
    done(root.run("put", temp.resolve("small").toString(), "lab/other"));
    String remedy = "sudo chown -R nobody";
    refused(user.run("ls", "lab"), remedy);
    refused(user.run("get", "lab/small"), remedy);
    refused(user.run("catalog", "restore"), remedy);
    refused(user.run("catalog", "rebuild"), remedy);
    refused(user.run("catalog", "rebuild", "--force"), remedy);
    refused(user.run("up", "--port", "0"), remedy);
    LoopDisk.run("chown", "-R", "nobody", root.home().toString());
    assertThat(done(user.run("get", "lab/small")).out()).isEqualTo(SMALL);
    assertThat(done(user.run("get", "lab/other")).out()).isEqualTo(SMALL);
  }

  @Test
  void aUserWithoutANameIsCalledByTheNumber() throws Exception {
    Cli unnamed = root.wrappedBy("setpriv", "--reuid", "4321", "--regid", "4321", "--clear-groups");
    refused(unnamed.run("ls"), "but you are running as 4321: if the home should belong to 4321");
  }

  @Test
  void lostAndFoundAndOtherFilesNeedNoRights() throws Exception {
    LoopDisk.run("mkdir", "-m", "700", root.home().resolve("lost+found").toString());
    Files.writeString(root.home().resolve("notes.txt"), "of root");
    Path image = Files.createDirectories(root.home().resolve("kept-images/image"));
    Files.writeString(image.resolve("read-only"), "in an image");
    assertThat(done(user.run("get", "lab/small")).out()).isEqualTo(SMALL);
  }

  /// Tests each file and folder separately.
  @Test
  void everyFileOfTheHomeIsLookedAt() throws Exception {
    for (String name :
        List.of("lock", "home", "tidied", "keys/master", "catalog/identity", "disk/disk")) {
      Path file = root.home().resolve(name);
      assertThat(file).exists();
      LoopDisk.run("chown", "root:root", file.toString());
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      refused(
          user.run("ls"),
          file + ": permission denied: it belongs to root, but you are running as nobody");
      LoopDisk.run("chown", "nobody", file.toString());
    }
    Path folder = root.home().resolve("disk").resolve("volumes");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("---------"));
    refused(user.run("ls"), "chmod -R u+rwX");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    done(user.run("ls"));
  }
}
