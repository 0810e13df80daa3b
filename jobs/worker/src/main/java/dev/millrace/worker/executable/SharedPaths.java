package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Waits;
import dev.millrace.net.Registration;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Detects references to the machine's temporary folders, such as `/tmp`, in a job's command and
/// scripts. Without namespaces the sandbox can't make these folders private, so parallel runs that
/// use a fixed file name there would mix their data. The runs of such a command therefore take
/// turns.
final class SharedPaths {
  /// The only shared temporary folder that programs can write to at the `restricted` sandbox level.
  private static final String SHARED_MEMORY = "/dev/shm";

  /// Matches a temporary folder in three positions: at the start of a path, after a short option as
  /// in `-T/tmp`, and at the start of a string in a Python pickle, where it follows the byte `8C`
  /// and a length.
  ///
  /// It doesn't match a default value, as in `${TMPDIR:-/tmp}` or `get("TMPDIR", "/tmp")`. It also
  /// doesn't match the path of a Python source file, because every pickled function contains one.
  /// Nor does it match a subfolder of something else, as in `out/tmp` or `"$HOME"/tmp`.
  private static final Pattern FOLDER =
      Pattern.compile(
          "/(?:(?<![\\w/.~})*-]/)|(?<=\\s-[A-Za-z]/)|(?<=\\x8C./))(?<!TMPDIR.{1,8}/)(?<!\\$\\w{1,64}\"/)(?<![})]\"/)(dev/shm|var/tmp|tmp)(?![\\w.-])(?![\\w/.@+-]*\\.py\\b)");

  private static final int MAX_FILES = 200;
  private static final int MAX_FILE_BYTES = (int) (256 * ByteUnits.KIB);

  private static final Duration TURN_POLL = Duration.ofMillis(5);

  /// The commands that are running in this process and use a shared folder.
  private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

  private SharedPaths() {}

  /// Waits until no other run of this command is in progress. Closing the result ends the turn.
  static Registration awaitTurn(String command, TaskContext context) {
    while (!RUNNING.add(command)) {
      context.withoutSlot(() -> Waits.pause("a shared temporary folder", TURN_POLL));
      context.check();
    }
    return () -> RUNNING.remove(command);
  }

  /// Returns the writable shared folders that are mentioned, in alphabetical order.
  ///
  /// @param shipped the shipped files and folders. Only the beginning of each file is searched
  static List<String> foldersMentionedIn(boolean restricted, String command, List<Path> shipped) {
    Set<String> folders = new TreeSet<>();
    Stream.concat(
            Stream.of(command),
            shipped.stream()
                .flatMap(path -> files(path).stream())
                .limit(MAX_FILES)
                .map(SharedPaths::source))
        .flatMap(text -> FOLDER.matcher(text).results())
        .forEach(match -> folders.add("/" + match.group(1)));
    return folders.stream().filter(folder -> !restricted || folder.equals(SHARED_MEMORY)).toList();
  }

  private static List<Path> files(Path shipped) {
    try (Stream<Path> files = Files.walk(shipped)) {
      return files
          .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .limit(MAX_FILES)
          .toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of(); // Starting the run will report the error.
    }
  }

  /// Returns the beginning of a file as text. Binaries and ZIP archives are skipped, because
  /// libraries mention the folders as defaults.
  private static String source(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_FILE_BYTES), ISO_8859_1);
      return text.startsWith("\177ELF") || text.startsWith("PK\3\4") ? "" : text;
    } catch (IOException _) {
      return "";
    }
  }
}
