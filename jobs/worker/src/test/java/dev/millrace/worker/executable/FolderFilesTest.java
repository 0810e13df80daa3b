package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Priority;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.Program.Executable;
import dev.millrace.model.TaskLimits;
import dev.millrace.program.Call;
import dev.millrace.program.Instructions;
import dev.millrace.program.Programs;
import dev.millrace.testkit.Seeds;
import dev.millrace.worker.CutRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Executables whose answer consists of the files that they leave in their folder.
@Tag("full")
@Tag("needs:python3")
final class FolderFilesTest {
  private static final Cut WHOLE = new Cut(Cut.Unit.WHOLE, 0, "");

  private final CutRun run = new CutRun();
  private final PlainSandbox sandbox = new PlainSandbox();
  private final Programs programs =
      TestPrograms.of(
          new Instructions(List.of(), List.of()),
          sandbox,
          new ShippedFiles(Path.of("nowhere"), ShippedFiles.MAX_IDLE_BYTES));

  @AfterEach
  void close() {
    run.close();
    sandbox.close();
  }

  private Call call(String command, Cut cut, JobOptions options) {
    return programs.call(new Executable(command, cut, Optional.empty(), true, List.of()), options);
  }

  private Map<String, String> files(Call call, List<Long> cuts, String... inputs) {
    List<byte[]> contents = new ArrayList<>();
    List<String> labels = new ArrayList<>();
    for (String input : inputs) {
      labels.add("file " + contents.size());
      contents.add(input.getBytes(UTF_8));
    }
    Map<String, String> files = new TreeMap<>();
    run.files(call, labels, contents, cuts)
        .forEach((name, bytes) -> files.put(name, new String(bytes, UTF_8)));
    return files;
  }

  private Map<String, String> files(String command, String... inputs) {
    return files(call(command, WHOLE, JobOptions.USUAL), List.of(), inputs);
  }

  @Test
  void whatIsLeftInTheFolderIsTheAnswer() {
    assertThat(files("cat > copy; mkdir -p a/b empty; echo x > a/b/c; : > 'no bytes'", "in\n"))
        .isEqualTo(Map.of("copy", "in\n", "a/b/c", "x\n", "no bytes", ""));
    assertThat(files("cat > \"$MILLRACE_OUT/copy\"; ls | wc -l >&2", "in\n"))
        .isEqualTo(Map.of("copy", "in\n"));
    assertThat(files("cat", "in\n")).isEmpty();
  }

  @Test
  void namesMayBeAnythingThatAKeyCanBe() {
    assertThat(
            files(
                    "touch -- -n '*' $'new\\nline' ä ' ' .hidden ..x"
                        + " \"$(printf 'n%.0s' {1..255})\"",
                    "")
                .keySet())
        .containsExactlyInAnyOrder(
            "-n", "*", "new\nline", "ä", " ", ".hidden", "..x", "n".repeat(255));
  }

  @Test
  void eachRunBeginsInAnEmptyFolder() {
    // Two inputs in one piece have a run each.
    assertThat(files("ls > \"list of ${MILLRACE_INPUT#file }\"", "a\n", "b\n"))
        .isEqualTo(Map.of("list of 0", "list of 0\n", "list of 1", "list of 1\n"));
  }

  @Test
  void eachPieceKnowsItsNumber() {
    SplittableRandom random = new SplittableRandom(Seeds.seed("eachPieceKnowsItsNumber"));
    String input = "line\n".repeat(500);
    List<Long> cuts = CutRun.randomCuts(random, input.length(), 6);
    Map<String, String> files =
        files(call("cat > \"part-$MILLRACE_PIECE\"", Cut.LINES, JobOptions.USUAL), cuts, input);
    StringBuilder joined = new StringBuilder();
    for (int i = 0; i <= cuts.size(); i++) {
      joined.append(files.getOrDefault("part-" + i, ""));
    }
    assertThat(joined.toString()).isEqualTo(input);
  }

  @Test
  void aHardLinkIsAFileOfItsOwn() {
    assertThat(files("cat > a; ln a b", "in\n")).isEqualTo(Map.of("a", "in\n", "b", "in\n"));
  }

  private void assertFails(String command, ErrorCode code, String... messages) {
    assertThatThrownBy(() -> files(command, "in\n"))
        .isInstanceOfSatisfying(MillraceException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContainingAll(messages);
  }

  @Test
  void whatIsNoPlainFileFailsAndIsNamed() {
    String where = ", in its output folder: write only regular files and folders there";
    assertFails(
        "mkdir d; ln -s /etc/passwd d/link",
        ErrorCode.PROGRAM_FAILED,
        "program over 'file 0': it left 'd/link', a symbolic link" + where);
    assertFails("mkfifo p", ErrorCode.PROGRAM_FAILED, "it left 'p', a named pipe" + where);
    assertFails(
        "mkdir d; python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind(\"d/s\")'",
        ErrorCode.PROGRAM_FAILED,
        "it left 'd/s', a socket" + where);
  }

  @Test
  void aFolderThatTheCommandReplacedIsTheAnswer() {
    assertThat(files("cat > old; rm -r \"$MILLRACE_OUT\"; mkdir \"$MILLRACE_OUT\"", "in\n"))
        .isEmpty();
    String made = "d=$(mktemp -d); cat > \"$d/new\"; echo x > old; ";
    assertThat(
            files(
                made
                    + "rm -r \"$MILLRACE_OUT\"; mkdir \"$MILLRACE_OUT\"; mv $d/* \"$MILLRACE_OUT\"",
                "in\n"))
        .isEqualTo(Map.of("new", "in\n"));
    assertThat(files(made + "rm -rf \"$MILLRACE_OUT\"; mv $d \"$MILLRACE_OUT\"", "in\n"))
        .isEqualTo(Map.of("new", "in\n"));
    assertThat(files(made + "mv $MILLRACE_OUT $d/away; mv $d $MILLRACE_OUT", "in\n"))
        .isEqualTo(Map.of("new", "in\n", "away/old", "x\n"));
  }

  @Test
  void aFolderThatIsGoneFailsAndIsNamed() {
    String why =
        "program over 'file 0': its output folder was deleted or replaced with a link: leave a folder there";
    for (String end :
        List.of(
            "",
            "; ln -s /etc \"$MILLRACE_OUT\"",
            "; d=$(mktemp -d); echo x > $d/x; ln -s $d \"$MILLRACE_OUT\"",
            "; echo x > \"$MILLRACE_OUT\"",
            "; mkfifo \"$MILLRACE_OUT\"")) {
      assertFails("cat > a; rm -rf \"$MILLRACE_OUT\"" + end, ErrorCode.PROGRAM_FAILED, why);
    }
  }

  @Test
  void aNameThatIsNotUnicodeIsRefused() {
    assertFails("touch $'bad\\xff'", ErrorCode.INVALID_KEY, "its name is not UTF-8");
  }

  @Test
  void aNameThatIsTooLongForAKeyIsRefused() {
    String deep =
        "d=$(printf 'n%.0s' {1..250}); d=$d/$d/$d/$d; mkdir -p $d; touch $d/one-name-that-is-too-long";
    assertFails(deep, ErrorCode.INVALID_KEY, "'nnn", "but the limit is 1024");
    assertFails(
        "for ((i = 0; i < 400; i++)); do mkdir d; cd d; done; d=$(printf 'n%.0s' {1..250});"
            + " for ((i = 0; i < 300; i++)); do mkdir $d; cd $d; done; touch file",
        ErrorCode.PROGRAM_FAILED, "the name of an entry is longer than 64.0 KiB");
  }

  @Test
  void aCommandThatFailsSaysHow() {
    assertFails(
        "echo one > a; echo 'no such colour' >&2; exit 3",
        ErrorCode.PROGRAM_FAILED,
        "program over 'file 0': exit code 3, 'no such colour': correct the command or its input");
    assertFails("false | cat > a", ErrorCode.PROGRAM_FAILED, "exit code 1");
    assertFails("kill -KILL $$", ErrorCode.PROGRAM_FAILED, "ended by signal 9 (KILL)");
  }

  @Test
  void aFolderThatDoesNotComeWholeFails() {
    String forge = "printf '\\0junk%.0s' {1..200} > /proc/$PPID/fd/1";
    assertFails(forge, ErrorCode.PROGRAM_FAILED, "its output folder can't be read");
    assertFails("printf 'x' > /proc/$PPID/fd/1", ErrorCode.PROGRAM_FAILED, "it left 'x', a socket");
  }

  @Test
  void moreThanATaskMayWriteHitsTheLimit() {
    TaskLimits usual = TaskLimits.USUAL;
    JobOptions little =
        new JobOptions(
            new TaskLimits(
                usual.memoryBytes(),
                usual.processes(),
                usual.milliCores(),
                usual.scratchBytes(),
                100_000,
                usual.timeMillis()),
            false,
            Priority.NORMAL);
    Call large = call("head -c 90000 /dev/zero > a; head -c 9000 /dev/zero > b", WHOLE, little);
    assertThatThrownBy(() -> files(large, List.of(), "in\n"))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LIMIT_HIT))
        .hasMessageContaining("allow more with --max-output");
    Call small = call("head -c 80000 /dev/zero > a", WHOLE, little);
    assertThat(files(small, List.of(), "in\n")).containsOnlyKeys("a");
  }

  @Test
  void aSecondCommandDoesNotGoWithFiles() {
    assertThatThrownBy(() ->
            programs.call(
                new Executable("x", Cut.LINES, Optional.of("y"), true, List.of()),
                JobOptions.USUAL))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContaining("files: a second command");
  }
}
