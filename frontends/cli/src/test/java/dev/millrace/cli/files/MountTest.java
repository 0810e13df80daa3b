package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.cli.Shell;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.testkit.Tool;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real mount of a store in memory. Only other processes touch it.
@Tag("needs:fuse")
@Tag("needs:python3")
@Tag("needs:root")
final class MountTest {
  @TempDir Path folder;
  private Shell shell;
  private CompletableFuture<Shell.Outcome> mount =
      CompletableFuture.completedFuture(new Shell.Outcome(0, "", ""));

  @BeforeEach
  void makeStore() {
    shell = new Shell(folder);
    shell.millrace.remote = true;
    shell.store("lab", "d/a.txt", "first\n");
  }

  @AfterEach
  void endMount() {
    unmount();
  }

  private void mount(String... words) {
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            ready.complete(true);
          }
        };
    List<String> line = new ArrayList<>(List.of("mount", "m n"));
    line.addAll(1, List.of(words));
    mount =
        CompletableFuture.supplyAsync(
            () -> shell.run(out, line.toArray(String[]::new)), Thread.ofPlatform()::start);
    CompletableFuture.anyOf(ready, mount).join();
    assertThat(out.toString(UTF_8)).as(() -> mount.join().err()).startsWith("mounted mr://lab/");
  }

  private Shell.Outcome unmount() {
    shell.interrupt();
    return mount.join();
  }

  private static List<String> bash(String script) {
    return List.of("timeout", "-s", "KILL", "60", "bash", "-c", "exec 2>&1; cd 'm n'; " + script);
  }

  /// What a script prints in the mounted folder.
  private String sh(String script) throws IOException, InterruptedException {
    return new String(Tool.run(folder, new byte[0], bash(script)).output(), UTF_8);
  }

  /// Runs `before`, then `between` here, and then `after` in the same shell.
  private String sh(String before, Runnable between, String after) throws IOException {
    Process process =
        new ProcessBuilder(bash(before + "; echo ready; read -r _; " + after))
            .directory(folder.toFile())
            .start();
    try (BufferedReader out = process.inputReader(UTF_8)) {
      assertThat(out.readLine()).isEqualTo("ready");
      between.run();
      process.getOutputStream().close();
      return out.readAllAsString();
    } finally {
      process.destroy();
    }
  }

  private int versions(String key) {
    return shell.millrace.files().versions(new BucketName("lab"), new ObjectKey(key)).size();
  }

  @Test
  void showsKeysAsFilesAndRefusesChanges() throws Exception {
    for (String key : List.of("d/both", "d/both/in", "d//odd", "d/../up", "d/marked/", "e")) {
      shell.store("lab", key, "");
    }
    for (int i = 0; i < 20; i++) {
      shell.store("lab", "d/both/far-" + i, "");
      shell.store("lab", "d/both/far/x", "");
    }
    shell.store("lab", "d/long", Shell.LONG);
    shell.write("long", Shell.LONG);
    mount("lab/d");
    assertThat(sh("ls -AF; cat a.txt; ls both/far; ls e"))
        .isEqualTo(
            """
            a.txt
            both/
            long
            marked/
            first
            x
            ls: cannot access 'e': No such file or directory
            """);
    assertThat(sh("cmp long ../long && tar -cS long | tar -xO | cmp - ../long && stat -c %b a.txt"))
        .isEqualTo("1\n");
    assertThat(sh("touch new; rm a.txt").lines())
        .hasSize(2)
        .allMatch(line -> line.endsWith("Read-only file system"));
    sh("cd ..; fusermount3 -u 'm n'");
    assertThat(mount.join().status()).isZero();
    assertThat(sh("ls -A")).isEmpty();
  }

  @Test
  void anOpenFileKeepsItsVersion() throws Exception {
    shell.store("lab", "long", Shell.LONG);
    mount("lab");
    Runnable replace =
        () -> {
          shell.store("lab", "long", "short");
          shell.store("lab", "d/a.txt", "second, and longer\n");
        };
    assertThat(
            sh(
                "exec 3< long; ls -l d > /dev/null",
                replace,
                "ls -l > /dev/null; cat d/a.txt - <&3 | tr -s x; wc -c < long"))
        .isEqualTo("second, and longer\nx" + Shell.LONG.length() + "\n");
  }

  @Test
  void eachFileThatIsWrittenAndClosedIsOneVersion() throws Exception {
    mount("--write", "lab");
    assertThat(
            sh(
                """
                echo new > n; echo second > d/a.txt; echo more >> d/a.txt
                printf S | dd of=d/a.txt conv=notrunc status=none
                echo 12345 > cut; truncate -s 2 cut; : > empty; ln -s n link; cat link
                chmod 700 n; touch -d @1000 n; stat -c '%a %Y' n
                """))
        .isEqualTo("new\n700 1000\n");
    assertThat(unmount()).extracting("status", "err").containsExactly(0, "");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("Second\nmore\n");
    assertThat(versions("d/a.txt")).isEqualTo(4);
    assertThat(shell.stored("lab", "cut")).isEqualTo("12");
    assertThat(shell.stored("lab", "empty")).isEmpty();
    assertThat(shell.stored("lab", "link")).isEqualTo("n");
  }

  @Test
  void renamesAndDeletes() throws Exception {
    shell.store("lab", "gone/deep/x", "x");
    shell.store("lab", "gone/marked/", "");
    shell.store("lab", "held", "held\n");
    mount("--write", "lab");
    assertThat(
            sh(
                """
                mv d/a.txt d/b.txt; mkdir -p e/hollow; mv d e/d; rm -r gone; rmdir e
                exec 3< held; rm held; cat <&3
                exec 4> open; echo one >&4; mv open e/moved; echo two >&4; exec 4>&-
                exec 5> never; rm never; echo lost >&5; exec 5>&-
                find . | sort
                """))
        .isEqualTo(
            """
            rmdir: failed to remove 'e': Directory not empty
            held
            .
            ./e
            ./e/d
            ./e/d/b.txt
            ./e/hollow
            ./e/moved
            """);
    unmount();
    assertThat(shell.keys("lab")).containsExactly("e/", "e/d/b.txt", "e/hollow/", "e/moved");
    assertThat(shell.stored("lab", "e/moved")).isEqualTo("one\ntwo\n");
  }

  @Test
  void aWriterStartsFromTheNewestVersionWhileAReaderHasAnOlderOne() throws Exception {
    mount("--write", "lab");
    Runnable colleague = () -> shell.store("lab", "d/a.txt", "first\ntheirs\n");
    assertThat(
            sh(
                "exec 3< d/a.txt; read -r _ <&3",
                colleague,
                "sed -i s/f/F/ d/a.txt; echo mine >> d/a.txt; cat <&3"))
        .endsWith("Stale file handle\ntheirs\nmine\n");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("first\ntheirs\nmine\n");
  }

  @Test
  void aConflictFailsTheProgramAndNamesItsCopy() throws Exception {
    mount("--write", "lab");
    Runnable colleague = () -> shell.store("lab", "d/a.txt", "theirs\n");
    assertThat(sh("exec 3>> d/a.txt", colleague, "env echo mine >&3; cat d/a.txt d/*.conflict-*"))
        .endsWith("Stale file handle\ntheirs\nfirst\nmine\n");
    assertThat(unmount().err()).contains("kept as lab/d/a.txt.conflict-");
  }

  @Test
  void hardLinksFallocateAndRemovingTheFolderOfAnOpenFile() throws Exception {
    mount("--write", "lab");
    assertThat(
            sh(
                """
                mkdir ../t; echo one > ../t/a; ln ../t/a ../t/b; tar -C .. -c t | tar -x; cat t/a t/b
                test t/a -ef t/b && echo same; echo two >> t/b; test t/a -ef t/b || cat t/a
                fallocate -l 6 t/a; fallocate -n -l 99 t/a; fallocate -p -o 1 -l 1 t/a; od -An -tx1 t/a
                python3 -c '
                import os, shutil
                file = os.open("t/b", os.O_RDWR)
                shutil.rmtree("t")
                os.write(file, b"O"); os.ftruncate(file, 3); os.fsync(file)
                print(os.pread(file, 9, 0), os.listdir())'
                """))
        .isEqualTo("one\none\nsame\none\n 6f 00 65 0a 00 00\nb'One' ['d']\n");
    assertThat(unmount()).extracting("status", "err").containsExactly(0, "");
    assertThat(shell.keys("lab")).containsExactly("d/a.txt");
  }

  @Test
  void aDeletedFileStaysUsableWhileItIsOpen() throws Exception {
    mount("--write", "lab");
    assertThat(
            sh(
                """
                python3 -c '
                import os
                file = os.open("d/a.txt", os.O_RDWR)
                os.remove("d/a.txt"); os.rmdir("d"); os.fchmod(file, 0o600); os.utime(file, (5, 5))
                status = os.fstat(file)
                print(status.st_nlink, oct(status.st_mode), status.st_mtime, os.listdir())
                with open(f"/dev/fd/{file}", "a") as again: again.write("more")
                print(os.pread(file, 99, 0))'
                """))
        .isEqualTo("0 0o100600 5.0 []\nb'first\\nmore'\n");
    assertThat(unmount()).extracting("status", "err").containsExactly(0, "");
    assertThat(shell.keys("lab")).isEmpty();
  }

  /// The writers work through a descriptor of their folder, which another thread keeps renaming.
  @Test
  void renamingAFolderLosesNoWritesInIt() throws Exception {
    mount("--write", "lab");
    assertThat(
            sh(
                """
                python3 -c '
                import os, threading
                folder = os.open("d", os.O_RDONLY)
                def write(name):
                    for i in range(20):
                        file = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_APPEND, dir_fd=folder)
                        os.write(file, b"%d " % i); os.close(file)
                writers = [threading.Thread(target=write, args=name) for name in "xyz"]
                for writer in writers: writer.start()
                while any(writer.is_alive() for writer in writers):
                    os.rename("d", "e"); os.rename("e", "d")'
                """))
        .isEmpty();
    assertThat(unmount()).extracting("status", "err").containsExactly(0, "");
    assertThat(shell.keys("lab")).containsExactly("d/a.txt", "d/x", "d/y", "d/z");
    for (String key : List.of("d/x", "d/y", "d/z")) {
      assertThat(shell.stored("lab", key))
          .isEqualTo("0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 ");
    }
  }

  @Test
  void mappedWritesAndCopiedRangesAreStored() throws Exception {
    String large = "0123456789".repeat(40_000);
    shell.store("lab", "large", large);
    mount("--write", "lab");
    assertThat(
            sh(
                """
                python3 -c '
                import mmap, os
                with open("d/a.txt", "a+b") as file, mmap.mmap(file.fileno(), 0) as pages: pages[:1] = b"F"
                for name, skipped in ("whole", 0), ("rest", 399_997):
                    with open("large") as source, open(name, "w") as target:
                        print(os.copy_file_range(source.fileno(), target.fileno(), 1 << 20, skipped, 0))'
                """))
        .isEqualTo("400000\n3\n");
    assertThat(unmount()).extracting("status", "err").containsExactly(0, "");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("First\n");
    assertThat(shell.stored("lab", "whole")).isEqualTo(large);
    assertThat(shell.stored("lab", "rest")).isEqualTo("789");
  }

  @Test
  void aMissingNameIsNotRemembered() throws Exception {
    mount("--write", "lab");
    Runnable colleague = () -> shell.store("lab", "new/inner", "theirs\n");
    assertThat(sh("test -e new", colleague, "cat new/inner")).isEqualTo("theirs\n");
  }

  @Test
  void whatTheStoreCannotDoHasItsErrorNumber() throws Exception {
    mount("--write", "lab");
    assertThat(
            sh(
                """
                { chown 54321 d/a.txt; touch $'\\xff'; touch $(printf 'x%.0s' {1..256})
                  python3 -c 'import os; os.setxattr("d/a.txt", "user.a", b"")' 2>&1 | tail -1 | cut -d: -f2
                } 2>&1 | sed 's/.*: //'
                """))
        .isEqualTo(
            """
            Operation not permitted
            Invalid or incomplete multibyte or wide character
            File name too long
             [Errno 95] Operation not supported
            """);
    assertThat(shell.keys("lab")).containsExactly("d/a.txt");
  }

  @Test
  void closeAndFsyncReportThatAFileWasNotStored() throws Exception {
    mount("--write", "lab");
    shell.millrace.catalog.beforeCommand(_ -> {
      throw new MillraceException(ErrorCode.DISK_FULL, "disk: it is full: free space");
    });
    assertThat(sh("echo x | dd of=d/a.txt status=none; echo x | dd of=b conv=fsync status=none"))
        .contains("closing output file 'd/a.txt': No space left on device")
        .contains("fsync failed for 'b': No space left on device");
    assertThat(unmount().err()).contains("lab/d/a.txt could not be stored: disk: it is full");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("first\n");
  }

  @Test
  void aSilentStoreGivesAnErrorAndTheMountGoesOnAfterwards() throws Exception {
    assertThat(shell.run("ls", "lab").status()).isZero();
    mount("--timeout", "1s", "lab");
    CountDownLatch back = new CountDownLatch(1);
    shell.millrace.catalog.beforeQuery(_ -> Waits.uninterrupted(back::await));
    try {
      assertThat(sh("cat d/a.txt")).isEqualTo("cat: d/a.txt: Input/output error\n");
    } finally {
      back.countDown();
    }
    // On a busy machine a good answer can miss the short timeout too.
    assertThat(sh("until cat d/a.txt 2> /dev/null; do :; done")).isEqualTo("first\n");
    assertThat(unmount().err()).contains("lab/d: the store has not responded");
  }

  @Test
  void anInterruptKeepsTheChangesOfAnOpenFileBesideIt() throws Exception {
    mount("--write", "lab");
    String writer =
        "import os, sys; os.write(os.open('d/a.txt', os.O_WRONLY | os.O_APPEND), b'more'); print('ready', flush=True); sys.stdin.read()";
    sh("exec python3 -c \"" + writer + "\"", this::unmount, "true");

    String rescued = shell.keys("lab").getLast();
    assertThat(mount.join().status()).isEqualTo(ExitStatus.FAILED);
    assertThat(mount.join().err()).contains("stored as lab/d/a.txt.unsaved-").hasLineCount(1);
    assertThat(shell.stored("lab", rescued)).isEqualTo("first\nmore");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("first\n");
  }

  @Test
  void anInterruptDoesNotStoreAFileThatWasOnlyTruncated() throws Exception {
    mount("--write", "lab");
    sh("exec 3> d/a.txt", this::unmount, "true");
    assertThat(mount.join().status()).isEqualTo(ExitStatus.FAILED);
    assertThat(mount.join().err()).contains("lab/d/a.txt: it was still open");
    assertThat(shell.stored("lab", "d/a.txt")).isEqualTo("first\n");
  }

  /// A program with an open file keeps the old file system alive after a lazy unmount.
  @Test
  void anOldMountLeavesTheNextOneOnItsFolderAlone() throws Exception {
    mount("lab");
    Shell oldShell = shell;
    CompletableFuture<Shell.Outcome> old = mount;
    Runnable replace =
        () -> {
          makeStore();
          mount("lab");
          oldShell.interrupt();
          old.join();
        };
    sh("exec 3< d/a.txt; cd ..; fusermount3 -uz 'm n'", replace, "true");
    assertThat(sh("cat d/a.txt")).isEqualTo("first\n");
  }

  @Test
  void refusesWhatCannotBeMounted() throws Exception {
    shell.write("full/file", "");
    assertThat(shell.run("mount", "lab", "full").err()).contains("it contains files");
    assertThat(shell.run("mount", "lab", "full/file").err()).contains("it is not a folder");
    assertThat(shell.run("mount", "lab/nothing", "m").err())
        .contains("there are no files in this folder");
    assertThat(shell.run("mount", "other", "m").err()).contains("bucket 'other'");
    assertThat(shell.run("mount", "--timeout", "0", "lab", "m").status())
        .isEqualTo(ExitStatus.WRONG_USAGE);
    assertThat(folder.resolve("m")).doesNotExist();
    mount("lab");
    assertThat(shell.run("mount", "lab", "m n").err()).contains("it is already mounted");
  }
}
