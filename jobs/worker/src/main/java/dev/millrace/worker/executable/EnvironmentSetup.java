package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ProgramFiles;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Unpacks the archive of an environment. Its links, its relocation and its scripts for activation
/// are a user's code, so all of it happens in a sandbox, where the folder has its final path.
final class EnvironmentSetup {
  /// The status of the script when its last line gives both a reason and a remedy.
  private static final int EXPLAINED_STATUS = 65;

  private static final String PREFIXES = "MILLRACE_PREFIXES";

  /// The script reads the archive, and prints the variables of the activated environment.
  private static final String SCRIPT =
      """
      exec 3>&1 >&2
      refuse() { echo "$*"; exit %d; }
      cd /env
      tar --extract --no-same-owner --no-same-permissions "$@"
      chmod -R u+rX .
      here=linux-$(uname -m | sed s/x86_64/64/)
      for made in $(grep -rhos --include='*.json' '"subdir": *"[a-z0-9-]*"' conda-meta | cut -d'"' -f4); do
        [[ $made = "$here" || $made = noarch ]] ||
          refuse "it is for $made, and this worker is $here: add its environment.yml on a machine like the workers"
      done
      [[ -d bin ]] || refuse 'it has no folder bin at its top: add the folder of the environment itself'
      prefixes=$(find %s -maxdepth 0 -type f -exec cat {} + 2> /dev/null || true)
      PATH=/env/bin:$PATH
      if [[ -f bin/conda-unpack ]]; then
        "$(command -v python || echo python3)" /env/bin/conda-unpack
      fi
      if [[ -f pyvenv.cfg ]]; then
        bin/python -c 'import os, site; assert any(map(os.path.isdir, site.getsitepackages([os.getcwd()])))' ||
          refuse 'this worker lacks the version of Python of this venv: install it, or add a conda environment, which brings its own'
        export VIRTUAL_ENV=/env
      elif [[ -d conda-meta ]]; then
        export CONDA_PREFIX=/env
        set +eu
        for script in /env/etc/conda/activate.d/*.sh; do [[ ! -f $script ]] || . "$script"; done
      fi
      %s=$prefixes exec /usr/bin/env -0 >&3
      """
          .formatted(EXPLAINED_STATUS, ProgramFiles.PREFIXES, PREFIXES);

  private static final SandboxLimits LIMITS =
      new SandboxLimits(ByteUnits.GIB, 64, 2, 256 * ByteUnits.MIB, TimeUnit.MINUTES.toMillis(30));

  private static final long VARIABLE_BYTES = 64 * ByteUnits.KIB;

  /// The variables that each run gets in another way.
  private static final Pattern NOT_KEPT =
      Pattern.compile("MILLRACE_.*|PATH|HOME|TMPDIR|LC_CTYPE|(OLD)?PWD|SHLVL|_");

  /// What a file takes on a disk, at least.
  private static final long BLOCK_BYTES = 4 * ByteUnits.KIB;

  /// The option of `tar` for the first bytes of an archive.
  private static final Map<String, String> COMPRESSIONS =
      Map.of("1f8b", "--gzip", "28b52ffd", "--zstd", "425a68", "--bzip2");

  /// An environment that is ready for runs.
  record Unpacked(EnvironmentFolder folder, Map<String, String> variables, long sizeBytes) {}

  private final Sandbox sandbox;
  private final LongUnaryOperator headRoom;

  /// @param headRoom the bytes that the store keeps free, for a disk of a given size
  EnvironmentSetup(Sandbox sandbox, LongUnaryOperator headRoom) {
    this.sandbox = sandbox;
    this.headRoom = headRoom;
  }

  /// The bytes that environments may still take. Like scratch, they leave twice the head-room.
  long freeBytes(Path folder) {
    return folder.toFile().getUsableSpace()
        - 2 * headRoom.applyAsLong(folder.toFile().getTotalSpace());
  }

  /// @param folder new, and removed by the caller when this fails
  /// @throws MillraceException INVALID_ARGUMENT for a wrong archive; DISK_FULL, CANCELLED, and what
  ///   reading fails with
  Unpacked unpack(ObjectRef name, StoredFile archive, Path folder, TaskContext context) {
    List<String> words = new ArrayList<>(List.of("/usr/bin/bash", "-euc", SCRIPT, "bash"));
    words.addAll(compression(archive));
    SandboxRequest request =
        new SandboxRequest(words, Map.of(), List.of(), LIMITS, false, List.of(), Optional.empty())
            .in(new EnvironmentFolder(folder, List.of(), true));
    var printed = new ByteArrayOutputStream();
    ProgramRun.Ended ended =
        new ProgramRun(sandbox.start(request), context, VARIABLE_BYTES)
            .guardedBy(() -> requireRoom(name, folder))
            .run(stdin -> feed(archive, stdin), stdout -> ProgramRun.copy(stdout, printed));
    requireRoom(name, folder);
    check(name, ended);
    Map<String, String> variables = variables(printed.toString(UTF_8));
    if (!variables.containsKey(PREFIXES)) {
      throw refused(
          name,
          "a script in etc/conda/activate.d exits the shell: use 'return' in place of 'exit'");
    }
    List<Path> prefixes = new ArrayList<>();
    try {
      variables.getOrDefault(PREFIXES, "").lines().map(Path::of).forEach(prefixes::add);
      variables.keySet().removeIf(NOT_KEPT.asMatchPredicate());
      return new Unpacked(
          new EnvironmentFolder(folder, prefixes, false), Map.copyOf(variables), sizeBytes(folder));
    } catch (MillraceException e) {
      throw refused(name, String.valueOf(e.getMessage()));
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      throw refused(
          name, "it has a path that this worker can't use: make it again, with plain names");
    }
  }

  private static List<String> compression(StoredFile archive) {
    var head = new ByteArrayOutputStream();
    archive.transferTo(0, Math.min(archive.sizeBytes(), Integer.BYTES), head);
    String hex = Text.hex(head.toByteArray());
    return COMPRESSIONS.entrySet().stream()
        .filter(it -> hex.startsWith(it.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /// `tar` stops reading at a fault, and its status then says more than the broken pipe.
  private static void feed(StoredFile archive, OutputStream stdin) throws IOException {
    var broken = new AtomicReference<@Nullable IOException>();
    OutputStream pipe =
        new FilterOutputStream(stdin) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
              stdin.write(bytes, offset, length);
            } catch (IOException e) {
              broken.set(e);
              throw e;
            }
          }
        };
    try {
      archive.transferTo(0, archive.sizeBytes(), pipe);
    } catch (MillraceException e) {
      IOException why = broken.get();
      if (why != null) {
        throw why;
      }
      throw e;
    }
  }

  private void requireRoom(ObjectRef name, Path folder) {
    if (freeBytes(folder) <= 0) {
      throw new MillraceException(
          ErrorCode.DISK_FULL,
          "%s: the remaining disk space at %s is reserved for the store: free up space there"
              .formatted(what(name), folder.getParent()));
    }
  }

  private static void check(ObjectRef name, ProgramRun.Ended ended) {
    if (ended.end() instanceof SandboxEnd.Refused refused) {
      throw Shell.refusal(what(name), refused);
    }
    if (ended.end().equals(new SandboxEnd.Exited(EXPLAINED_STATUS))) {
      throw refused(name, ended.lastLine());
    }
    if (ended.wroteTooMuch() || !ended.end().equals(new SandboxEnd.Exited(0))) {
      String why =
          switch (ended.end()) {
            case SandboxEnd.OutOfMemory(long bytes) ->
                "unpacking it needs more than " + ByteUnits.format(bytes) + " of memory";
            case SandboxEnd.OutOfTime(long millis) ->
                "unpacking it takes longer than " + millis + " ms";
            case SandboxEnd.Exited _,
                SandboxEnd.Signalled _,
                SandboxEnd.Refused _,
                SandboxEnd.OutOfProcesses _,
                SandboxEnd.OutOfScratch _ ->
                Shell.said("it can't be unpacked", ended);
          };
      throw refused(
          name, why + ": see 'millrace logs', and store it with 'millrace environments add'");
    }
  }

  private static Map<String, String> variables(String printed) {
    Map<String, String> variables = new HashMap<>();
    for (String variable : printed.split("\0", -1)) {
      String[] parts = variable.split("=", 2);
      if (parts.length == 2 && parts[0].matches("[A-Za-z_]\\w{0,254}")) {
        variables.put(parts[0], parts[1]);
      }
    }
    return variables;
  }

  /// Follows no link.
  private static long sizeBytes(Path folder) throws IOException {
    long bytes = 0;
    try (Stream<Path> all = Files.walk(folder)) {
      for (Iterator<Path> paths = all.iterator(); paths.hasNext(); ) {
        bytes +=
            Math.max(
                BLOCK_BYTES,
                Files.readAttributes(
                        paths.next(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .size());
        if (bytes > EnvironmentFolder.MAX_BYTES) {
          throw MillraceException.invalid(
              "it is larger than %s: remove some packages, and pass data files with --with"
                  .formatted(ByteUnits.format(EnvironmentFolder.MAX_BYTES)));
        }
      }
    }
    return bytes;
  }

  private static String what(ObjectRef name) {
    return "environment '" + Text.printable(name.bucket() + "/" + name.key()) + "'";
  }

  private static MillraceException refused(ObjectRef name, String whyAndRemedy) {
    return MillraceException.invalid(what(name) + ": " + whyAndRemedy);
  }
}
