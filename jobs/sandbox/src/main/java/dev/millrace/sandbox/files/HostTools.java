package dev.millrace.sandbox.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.os.Folders;
import dev.millrace.sandbox.os.MachineFacts;
import dev.millrace.sandbox.os.ProcessStarter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Copies of the few host programs, such as `sh` and `tar`, that Millrace's own scripts need when a
/// sandbox runs a container image. The image may lack these programs or have other versions.
///
/// The copies and their libraries are mounted in a hidden folder. They are started through the
/// host's dynamic linker and without the image's environment variables, so they load nothing from
/// the image.
public final class HostTools {
  /// In an image, this variable holds the text that a script puts in front of a tool's name, as in
  /// `${MILLRACE_TOOLS-}find`. It is not set elsewhere.
  public static final String PREFIX_VARIABLE = "MILLRACE_TOOLS";

  public static final String MOUNT_POINT = "/dev/.host";

  private static final String LOADER = "ld.so";
  private static final List<String> NAMES = List.of("sh", "bash", "find", "sleep", "tar");

  /// Matches a line of `ldd` output for a library, or for the dynamic linker, whose line has no
  /// short name or arrow.
  private static final Pattern LIBRARY = Pattern.compile("\\s*(?:(\\S+) => )?(/.*) \\(0x\\w+\\)");

  private HostTools() {}

  /// Returns the command line that starts a tool inside an image.
  public static List<String> command(String name, String... arguments) {
    return commandWithLoader(MOUNT_POINT + "/" + LOADER, name, arguments);
  }

  /// Like [#command], with another copy of the dynamic linker.
  public static List<String> commandWithLoader(String loader, String name, String... arguments) {
    List<String> words =
        new ArrayList<>(List.of(loader, "--library-path", MOUNT_POINT, MOUNT_POINT + "/" + name));
    words.addAll(List.of(arguments));
    return words;
  }

  /// The value of [#PREFIX_VARIABLE]: the command line for a tool with an empty name, which is
  /// `/dev/.host/ld.so --library-path /dev/.host /dev/.host/`.
  public static String prefix() {
    return String.join(" ", command(""));
  }

  public static Path folder(ExposedFiles exposedFiles) {
    return exposedFiles.folder().resolve("tools");
  }

  public static Path loader(ExposedFiles exposedFiles) {
    return folder(exposedFiles).resolve(LOADER);
  }

  /// Copies the tools and their libraries into [#folder].
  ///
  /// @throws MillraceException SANDBOX_INCOMPLETE
  public static void copy(ExposedFiles exposedFiles, MachineFacts facts, ProcessStarter starter) {
    try {
      Map<String, Path> files = new HashMap<>();
      Path ldd = tool(facts, "ldd");
      for (String name : NAMES) {
        Path tool = tool(facts, name);
        files.put(name, tool);
        files.putAll(libraries(ldd, tool, starter));
      }
      Path folder = folder(exposedFiles);
      Folders.remove(folder);
      Files.createDirectory(folder);
      for (Map.Entry<String, Path> file : files.entrySet()) {
        exposedFiles.copy(file.getValue().toRealPath(), folder.resolve(file.getKey()), true);
      }
      exposedFiles.open(folder, "rwxr-x---");
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.SANDBOX_INCOMPLETE,
          "image: this worker's tools can't be copied into the sandbox (%s): check that ldd, %s are installed"
              .formatted(e.getMessage(), String.join(", ", NAMES)),
          e);
    }
  }

  private static Path tool(MachineFacts facts, String name) throws IOException {
    return facts.tool(name).orElseThrow(() -> new IOException(name + " is missing"));
  }

  /// Returns the shared libraries that a tool needs, keyed by the file names for their copies. The
  /// dynamic linker is included, under the name `LOADER`.
  private static Map<String, Path> libraries(Path ldd, Path tool, ProcessStarter starter)
      throws IOException {
    Process process =
        starter.start(List.of(ldd.toString(), tool.toString()), Map.of(), ImageFiles.ROOT_PATH);
    Map<String, Path> libraries = new HashMap<>();
    for (String line : new String(process.getInputStream().readAllBytes(), UTF_8).split("\n", -1)) {
      Matcher library = LIBRARY.matcher(line);
      if (library.matches()) {
        String name = library.group(1);
        libraries.put(
            name == null || name.startsWith("/") ? LOADER : name, Path.of(library.group(2)));
      }
    }
    if (!libraries.containsKey(LOADER)) {
      throw new IOException("ldd lists no dynamic linker for " + tool);
    }
    return libraries;
  }
}
