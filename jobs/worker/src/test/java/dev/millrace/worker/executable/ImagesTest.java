package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.model.JobOptions;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.image.ImageSettings;
import dev.millrace.sandbox.Bind;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import dev.millrace.sandbox.runtime.ContainerFacts;
import dev.millrace.testkit.TestImages;
import dev.millrace.testkit.TestTar;
import dev.millrace.worker.view.Views;
import dev.millrace.worker.view.WithOptionFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How a worker unpacks container images, and what a program sees in one. The images have only
/// BusyBox, so neither bash nor GNU tar. Many cases are failures that users of Apptainer and
/// Charliecloud have reported.
@Tag("slow")
@Tag("needs:sandbox")
@Tag("needs:busybox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ImagesTest {
  private static final SandboxLimits LIMITS =
      new SandboxLimits(ByteUnits.GIB, 64, 1, ByteUnits.MIB, 600_000);

  private final StoredArchives context = new StoredArchives();

  private Path work;
  private BubblewrapSandbox sandbox;
  private Environments environments;
  private Views views;
  private ObjectRef usual;
  private ObjectRef linked;

  @BeforeAll
  void open(@TempDir Path folder) throws IOException {
    work = Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    sandbox =
        new BubblewrapSandbox(
            folder.resolve("sandbox"), Clock.system(), SharedFolders.NONE, DiskScratch.NONE);
    environments = new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty());
    views = new Views(sandbox, _ -> {});
    usual =
        image(
            Map.of("PATH", "/opt/tool/bin:/bin", "GREETING", "it's\n$two", "odd.name", "x"),
            tar ->
                tar.entry(
                        "rootfs/opt/tool/bin/tool",
                        '0',
                        04775,
                        "",
                        "#!/bin/sh\necho tool".getBytes(UTF_8))
                    .file("rootfs/opt/tool/data", "data")
                    .file("rootfs/etc/passwd", "root:x:0:0:root:/root:/bin/sh")
                    .file("rootfs/tmp/left-by-the-build", "")
                    .folder("rootfs/var/tmp")
                    .symlink("rootfs/absolute", "/opt/tool/data"));
    // Every mount point is a link to the same folder, by each route that bubblewrap could take.
    Path outside = outside();
    linked =
        image(
            Map.of(),
            tar ->
                tar.symlink("rootfs/tmp", outside.toString())
                    .symlink("rootfs/dev", "/oldroot" + outside)
                    .symlink("rootfs/proc", "../oldroot" + outside)
                    .symlink("rootfs/out", outside + "/")
                    .symlink("rootfs/etc", outside.toString())
                    .symlink("rootfs/var", "../".repeat(20) + outside)
                    .symlink("rootfs/data", "/oldroot" + outside)
                    .symlink("rootfs/loop", "loop"));
  }

  @AfterAll
  void close() {
    views.close();
    sandbox.close();
  }

  /// An empty folder to which the sandbox's user could write.
  private Path outside() throws IOException {
    return Files.setPosixFilePermissions(
        Files.createDirectories(work.resolve("outside")),
        PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  /// Stores an image with `/usr/bin/busybox`, `/bin/sh` and further entries.
  private ObjectRef image(Map<String, String> variables, UnaryOperator<TestTar> more)
      throws IOException {
    TestTar tar = withBusybox(settings(TestImages.ARCHITECTURE, variables));
    for (String name : "sh cat env id ls stat touch mkdir sleep grep readlink wc".split(" ", -1)) {
      tar.symlink("rootfs/usr/bin/" + name, "busybox");
    }
    return store(more.apply(tar.symlink("rootfs/bin", "usr/bin")));
  }

  private static TestTar settings(String architecture, Map<String, String> variables) {
    var settings = new ImageSettings(architecture, variables, List.of("false"), List.of(), "/");
    return new TestTar().file(ImageSettings.ENTRY, settings.encode());
  }

  private static TestTar withBusybox(TestTar tar) throws IOException {
    return tar.entry(
        "rootfs/usr/bin/busybox", '0', 0755, "", Files.readAllBytes(Path.of("/bin/busybox")));
  }

  private ObjectRef store(TestTar tar) {
    return context.store(TestImages.gzip(tar.bytes()));
  }

  private Shell shell(ObjectRef image) {
    return new Shell(
        sandbox,
        new ShippedFiles(work.resolve("shipped"), ShippedFiles.MAX_IDLE_BYTES),
        environments,
        List.of(),
        ProgramSettings.NONE.withEnvironmentArchive(Optional.of(image)),
        JobOptions.USUAL,
        (input, task) -> views.expose(input, WithOptionFiles.of(List.of()), false, task));
  }

  private String run(ObjectRef image, String command) {
    var output = new ByteArrayOutputStream();
    shell(image).run(command, "", _ -> {}, output, context);
    return output.toString(UTF_8).strip();
  }

  /// Returns the names of the files, and then their content.
  private List<String> runForFiles(ObjectRef image, String command) {
    List<String> found = new ArrayList<>();
    var output = new ByteArrayOutputStream();
    shell(image).runForFiles(command, "", _ -> {}, found::add, output, context);
    found.add(output.toString(UTF_8));
    return found;
  }

  private record Result(SandboxEnd end, String out, String err) {}

  /// Runs a program in a sandbox of its own, without a shell.
  private Result execute(
      ObjectRef image,
      UnaryOperator<ImageRoot> root,
      Map<String, String> variables,
      String... words)
      throws IOException {
    var request =
        new SandboxRequest(
            List.of(words), variables, List.of(), LIMITS, false, List.of(), Optional.empty());
    try (Environments.Hold hold = environments.hold(image, context);
        RunningProgram running =
            sandbox.start(request.withEnvironment(root.apply(hold.image().orElseThrow().root())))) {
      running.stdin().close();
      String out = new String(running.stdout().readAllBytes(), UTF_8);
      String err = new String(running.stderr().readAllBytes(), UTF_8);
      return new Result(running.await(), out, err);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '`',
      value = {
        "tool; echo $PATH # tool /opt/tool/bin:/bin",
        "echo \"$GREETING\" # it's $two",
        "cat /absolute # data",
        "id -un; id -gn; id -un root # user user root",
        "touch $HOME/.rc; echo $HOME $TMPDIR $PWD # /tmp /tmp /tmp",
        "ls /tmp; stat -c %a /tmp # out 1777",
        "echo a > /var/tmp/a; echo b > /dev/shm/b; cat /var/tmp/a /dev/shm/b # a b",
        "grep -c localhost /etc/hosts # 2",
        "echo ${LC_CTYPE-none} ${MILLRACE_TOOLS-none} ${_v0-none} # none none none",
        "stat -c %a /opt/tool/bin/tool # 775",
        "touch /a /opt/a /etc/a 2>&1 | grep -c Read-only || : # 3",
        "ls /usr; test ! -e /usr/bin/bash # bin",
        "grep -h ^Seccomp: /proc/1/status /proc/self/status # Seccomp: 2 Seccomp: 2",
        "(sleep 0.2; echo late) & echo early > /dev/null # late"
      })
  void aCommandSeesTheImage(String command, String output) {
    assertThat(run(usual, command)).isEqualToNormalizingWhitespace(output);
  }

  /// Stores an image with the given `USER`, and the volumes `/data` and `/missing/volume`.
  private ObjectRef imageWithUser(String user) throws IOException {
    String config =
        "{'config':{'User':'%s','Volumes':{'/data/':{},'/missing/volume':{},'/tmp':{}}}}"
            .formatted(user);
    return store(
        withBusybox(
                settings(TestImages.ARCHITECTURE, Map.of())
                    .file(ImageSettings.CONFIG_ENTRY, config.replace('\'', '"')))
            .symlink("rootfs/usr/bin/sh", "busybox")
            .file(
                "rootfs/etc/passwd",
                "root:x:0:0::/root:\nu:x:1000:0::/u:\napp:x:57:57::/users/app:")
            .file("rootfs/root/.bashrc", "")
            .file("rootfs/users/app/.local/package", "new")
            .file("rootfs/data/seed", "seed"));
  }

  @ParameterizedTest
  @CsvSource({"app, /users/app app", "57:57, /users/app app", "'', /tmp u", "4711, /tmp u"})
  void theHomeIsThatOfTheImagesUser(String user, String expected) throws IOException {
    assertThat(run(imageWithUser(user), "echo $HOME $(busybox id -un)")).isEqualTo(expected);
  }

  @Test
  void theHomeAndVolumesAreWritableAndFreshForEachRun() throws IOException {
    ObjectRef image = imageWithUser("app");
    String command =
        "for d in ~ /data /missing/volume; do echo -n x >> $d/f; done;"
            + " busybox cat ~/f ~/.local/package /data/f /data/seed /missing/volume/f";
    assertThat(List.of(run(image, command), run(image, command))).containsOnly("xnewxseedx");
    // A mount inside the home takes the path for machines without overlays.
    var inner = new Bind(outside(), "/users/app/work", true, true);
    assertThat(
            execute(
                    image,
                    root -> root.withBinds(List.of(inner)),
                    Map.of("HOME", "/users/app"),
                    "sh",
                    "-ec",
                    command)
                .out())
        .isEqualTo("xnewxseedx");
  }

  /// Debian 12's dash lacks `pipefail`, but a script stands in for it here.
  @Test
  void aSkippedEntryPointAndAPipelineThatCannotBeCheckedAreReported() {
    assertThat(notes(usual, "false | cat && :")).anyMatch(note -> note.contains("no bash"));

    assertThat(notes(usual, "echo | cat"))
        .singleElement()
        .asString()
        .contains("entry point 'false' was not run");
  }

  private List<String> notes(ObjectRef image, String command) {
    context.counters.clear();
    var _ = run(image, command);
    return context.counters.keySet().stream().filter(name -> name.startsWith("note ")).toList();
  }

  @Test
  void runsShareASandboxButNoFiles() {
    String shared = "grep -c /dev/sh /proc/1/cmdline";
    assertThat(run(usual, "echo a > left; " + shared)).isEqualTo("1");
    assertThat(run(usual, "ls; " + shared)).isEqualTo("out\n1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "bash -c : # only the image's programs",
        "touch /opt/a # the image is read-only",
        "false | cat # exit code 1"
      })
  void aFailureIsExplained(String command, String message) {
    assertThatThrownBy(() -> run(usual, command)).hasMessageContaining(message);
  }

  @Test
  void filesAreSentWithoutTheImagesTar() {
    assertThat(
            runForFiles(
                usual, "mkdir ü; tool > ü/名; (sleep 0.2; echo $MILLRACE_OUT > z) & echo log"))
        .containsExactly("z", "ü/名", "/tmp/out\ntool\n");
  }

  /// The dynamic linker complains about each library that it can't preload, and bash would run the
  /// script. BusyBox is linked statically, so only the worker's own tools could be affected.
  @Test
  void theImagesSettingsDoNotReachTheWorkersTools() throws IOException {
    Map<String, String> variables =
        Map.of(
            "LD_PRELOAD", "/a.so",
            "LD_LIBRARY_PATH", "/lib",
            "BASH_ENV", "/exit",
            "TAR_OPTIONS", "--wrong");
    ObjectRef image =
        image(
            variables,
            tar ->
                tar.file("rootfs/etc/ld.so.preload", "/b.so # a comment\n")
                    .file("rootfs/lib/libc.so.6", "no library")
                    .file("rootfs/exit", "exit 9"));
    assertThat(runForFiles(image, "echo $LD_PRELOAD $BASH_ENV > a"))
        .containsExactly("a", "/a.so:/b.so /exit\n");
    assertThat(execute(image, root -> root, variables, "/bin/sh", "-c", "echo $LD_PRELOAD"))
        .isEqualTo(new Result(new SandboxEnd.Exited(0), "/a.so\n", ""));
  }

  @Test
  void anImageWithoutAShellRunsProgramsButNoCommandLines() throws IOException {
    ObjectRef bare = store(withBusybox(settings(TestImages.ARCHITECTURE, Map.of())));
    Result exact =
        execute(bare, root -> root, Map.of("PATH", "/usr/bin", "_v0", "a b"), "busybox", "env");
    assertThat(exact.out().lines()).containsExactlyInAnyOrder("PATH=/usr/bin", "_v0=a b");
    assertThat(execute(bare, root -> root, Map.of(), "/usr/bin/busybox", "env").out()).isEmpty();
    assertThat(execute(bare, root -> root, Map.of(), "tar").end())
        .isEqualTo(new SandboxEnd.Exited(127));
    assertThat(execute(bare, root -> root, Map.of(), "/etc/passwd").end())
        .isEqualTo(new SandboxEnd.Exited(126));
    assertThatThrownBy(() -> run(bare, "busybox")).hasMessageContaining("neither bash nor sh");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/lab/anna/my data",
        "/opt/tool/new",
        "/opt/tool/data/below",
        "/bin/new",
        "/etc/new",
        "/absolute",
        "/var",
        "/var/tmp/new",
        "/tmp",
        "/tmp/new/deep",
        "/out"
      })
  void aFolderCanBeMountedAnywhere(String inside) throws IOException {
    Path host = Files.createTempDirectory(work, "bind");
    Files.setPosixFilePermissions(host, PosixFilePermissions.fromString("rwxrwxrwx"));
    Result result =
        execute(
            usual,
            root ->
                root.withBinds(List.of(new Bind(host, inside, true, true)))
                    .withWorkingFolder(inside),
            Map.of(),
            "/bin/sh",
            "-c",
            "{ pwd -P; /opt/tool/bin/tool; /bin/id -un; } > result");
    assertThat(result).isEqualTo(new Result(new SandboxEnd.Exited(0), "", ""));
    assertThat(host.resolve("result")).hasContent(inside + "\ntool\nuser");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/opt/tool", "/steps/new", "/tmp/new"})
  void aFileCanBeMountedAndAnyWorkingFolderChosen(String folder) throws IOException {
    Path host = Files.writeString(work.resolve("file"), "mounted\n");
    Files.setPosixFilePermissions(host, PosixFilePermissions.fromString("rw-rw-rw-"));
    Result result =
        execute(
            usual,
            root ->
                root.withBinds(List.of(new Bind(host, "/opt/tool/data", false, false)))
                    .withWorkingFolder(folder),
            Map.of(),
            "/bin/sh",
            "-c",
            "pwd; /bin/cat /absolute; echo > /absolute");
    assertThat(result.out()).isEqualTo(folder + "\nmounted\n");
    assertThat(result.err()).contains("Read-only");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/etc", "/etc/ld.so.preload", "/proc/1", "/dev/shm", "a", "/a/../b"})
  void reservedMountPointsAreRefused(String inside) {
    assertThatThrownBy(() -> new Bind(work, inside, true, false))
        .hasMessageStartingWith("mount point '" + inside + "'");
  }

  @Test
  void nestedMountsAreRefused() {
    var binds = List.of(new Bind(work, "/a/b", true, false), new Bind(work, "/a", true, true));
    assertThatThrownBy(() -> new ImageRoot(work).withBinds(binds))
        .hasMessageContaining("inside another mount");
  }

  @Test
  void noLinkRedirectsAMountPoint() throws IOException {
    assertThat(run(linked, "echo a > /out/a; echo b > /var/tmp/b; cat out/a b; id -un"))
        .isEqualTo("a\nb\nuser");
    var binds =
        List.of(new Bind(work, "/data/new", true, false), new Bind(work, "/loop/a", true, false));
    Result result =
        execute(
            linked,
            root -> root.withBinds(binds).withWorkingFolder("/data/work"),
            Map.of(),
            "/bin/ls",
            "-d",
            "/data/new/outside",
            "/loop/a/outside");
    assertThat(result.end()).as(result.err()).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(outside()).isEmptyDirectory();
  }

  @Test
  void noEntryReachesOutsideTheImage() throws IOException {
    Path outside = outside();
    Path secret = Files.writeString(work.resolve("secret"), "secret");
    List<UnaryOperator<TestTar>> attacks =
        List.of(
            tar -> tar.file("rootfs/" + "../".repeat(20) + outside + "/a", ""),
            tar -> tar.symlink("rootfs/link", outside.toString()).file("rootfs/link/a", ""),
            tar -> tar.hardLink("rootfs/a", secret.toString()),
            tar -> tar.entry("rootfs/disk", '4', 0666, "", new byte[0]));
    for (UnaryOperator<TestTar> attack : attacks) {
      ObjectRef image = image(Map.of(), attack);
      assertThatThrownBy(() -> run(image, ":")).hasMessageContaining("it can't be unpacked");
    }
    ObjectRef root = store(settings(TestImages.ARCHITECTURE, Map.of()).symlink("rootfs", "/usr"));
    assertThatThrownBy(() -> run(root, ":")).hasMessageContaining("it has no folder rootfs");
    ObjectRef reader =
        image(
            Map.of(),
            tar ->
                tar.symlink("rootfs/etc/passwd", secret.toString())
                    .entry("rootfs/etc/group", '6', 0666, "", new byte[0]));
    assertThat(run(reader, "cat /etc/passwd /etc/group")).doesNotContain("secret");
    assertThat(secret).hasContent("secret");
    assertThat(outside).isEmptyDirectory();
  }

  /// Decoded and encoded again, the folder's name would be that of the link.
  @Test
  void aNameThatIsNotUtf8CannotStandForALink() throws IOException {
    ObjectRef image =
        image(Map.of(), tar -> tar.folder("rootfs/\377").symlink("rootfs/\357\277\275", "/usr"));
    assertThatThrownBy(() -> run(image, ":")).hasMessageContaining("is not valid UTF-8");
  }

  @Test
  void hardLinksCountOnceTowardsTheCache() throws IOException {
    try (Environments.Hold hold =
        environments.hold(context.store(TestImages.storedBusybox()), context)) {
      long programBytes = Files.size(Path.of("/bin/busybox"));
      assertThat(hold.unpacked().sizeBytes()).isBetween(programBytes, 10 * programBytes);
    }
  }

  /// Two sandboxes could exchange data through a named pipe, even on a read-only mount.
  @Test
  void namedPipesAreRemoved() throws IOException {
    ObjectRef image =
        image(
            Map.of(),
            tar ->
                tar.entry("rootfs/opt/pipe", '6', 0666, "", new byte[0])
                    .hardLink("rootfs/opt/again", "rootfs/opt/pipe")
                    .file("rootfs/opt/file", ""));
    assertThat(run(image, "ls /opt")).isEqualTo("file");
    ObjectRef conda =
        store(
            new TestTar()
                .file("bin/file", "")
                .folder("conda-meta")
                .file("etc/conda/activate.d/a.sh", "mkfifo bin/pipe && touch bin/made"));
    assertThat(run(conda, "ls /env/bin")).isEqualTo("file\nmade");
  }

  @Test
  void anImageIsRefusedByItsHeadersBeforeItFillsTheDisk() throws IOException {
    ObjectRef image = image(Map.of(), tar -> tar.header("rootfs/big", '0', 0644, "", 33L << 30));
    assertThatThrownBy(() -> run(image, ":")).hasMessageContaining("the image has more than 32");
  }

  @Test
  void entriesAndImpliedFoldersAreCountedWhileTheyAreUnpacked() throws IOException {
    var limits = new ImageLimits(usual);
    byte[] line = "drwxr-xr-x         Creating directory: rootfs/a\n".getBytes(UTF_8);
    byte[] thousand = new String(line, UTF_8).repeat(1000).getBytes(UTF_8);
    limits.readFrom(new ByteArrayInputStream(line));
    for (int i = 0; i < ImageSettings.MAX_ENTRIES; i += 1000) {
      limits.readFrom(new ByteArrayInputStream(thousand));
    }
    assertThatThrownBy(() -> limits.readFrom(new ByteArrayInputStream(line)))
        .hasMessageContaining("more than 1000000 entries");
  }

  @Test
  void anImageIsRefusedOnAnotherArchitectureOrWithoutBubblewrap() throws IOException {
    ObjectRef foreign = store(settings("s390x", Map.of()).folder("rootfs"));
    assertThatThrownBy(() -> run(foreign, ":")).hasMessageContaining("the image is for s390x");
    try (var restricted =
        ContainerFacts.sandbox(Files.createDirectory(work.resolve("container")))) {
      assertThatThrownBy(
              () -> new Environments(restricted, _ -> 0, 0, Optional.empty()).hold(usual, context))
          .hasMessageContaining("container images need bubblewrap");
    }
  }

  private Environments restart(Path kept, long mostBytes) {
    return new Environments(sandbox, _ -> 0, mostBytes, Optional.of(kept));
  }

  /// Returns the identity of an unpacked file, which changes when the image is unpacked again.
  private Object use(Environments cache) throws IOException {
    try (Environments.Hold hold = cache.hold(usual, context)) {
      Path file = hold.image().orElseThrow().root().host().resolve("opt/tool/data");
      assertThat(file).hasContent("data");
      return Files.getAttribute(file, "unix:ctime");
    }
  }

  @Test
  void anImageOutlastsARestartButNotItsErasure() throws IOException {
    Path kept = sandbox.newEnvironmentFolder();
    Environments first = restart(kept, ByteUnits.GIB);
    Object unpacked = use(first);
    first.keepImages(_ -> true);
    restart(kept, ByteUnits.GIB).keepImages(_ -> true);
    Environments third = restart(kept, ByteUnits.GIB);
    assertThat(use(third)).isEqualTo(unpacked);
    third.keepImages(_ -> true);

    Path version = kept.resolve(usual.version().orElseThrow().toString());
    Files.writeString(version.resolve("files/rootfs/opt/tool/data"), "");
    Environments afterPowerCut = restart(kept, ByteUnits.GIB);
    assertThat(use(afterPowerCut)).isNotEqualTo(unpacked);
    afterPowerCut.keepImages(_ -> true);

    assertThat(version).exists();
    restart(kept, ByteUnits.GIB).removeUnneeded(archive -> !archive.equals(usual));
    assertThat(kept).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"1000000000, false", "1000, true"})
  void anImageIsNotKeptIfItIsErasedOrTooLarge(long mostBytes, boolean stored) throws IOException {
    Path kept = sandbox.newEnvironmentFolder();
    Environments first = restart(kept, ByteUnits.GIB);
    var _ = use(first);
    first.keepImages(_ -> true);
    assertThat(kept).isNotEmptyDirectory();
    restart(kept, mostBytes).keepImages(_ -> stored);
    assertThat(kept).isEmptyDirectory();
  }
}
