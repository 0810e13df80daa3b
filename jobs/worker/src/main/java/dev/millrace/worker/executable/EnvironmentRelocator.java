package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.millrace.base.ByteUnits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes an unpacked software environment, such as a conda environment, work in its current folder.
/// It replaces the *prefixes* (the paths at which the environment was created) in its links and
/// files.
///
/// A text file is simply rewritten. In a binary file, offsets must not change, so a string is
/// replaced only if conda has reserved space after it. That space exists because conda packages are
/// built with a placeholder prefix of 255 bytes. When conda installs a package under a shorter
/// prefix, it pads each affected string with NUL bytes. Moving from `/a/b` to `/var/x` uses up some
/// of that padding:
///
/// ```
/// /a/b/share/zoneinfo␀␀␀␀…␀next string
/// /var/x/share/zoneinfo␀␀…␀next string
/// ```
///
/// No program may have write access to the folder during relocation. Links are never followed. Not
/// thread-safe.
final class EnvironmentRelocator {
  /// The maximum length of the new path. It leaves space for the interpreter's name in a `#!` line,
  /// which Linux cuts off at 255 bytes.
  static final int MAX_PATH_BYTES = 200;

  /// Files are searched in windows of this size.
  static final int WINDOW_BYTES = (int) ByteUnits.MIB;

  /// The largest text file that is rewritten, both before and after the replacement.
  static final int MAX_TEXT_BYTES = (int) (16 * ByteUnits.MIB);

  private static final int PLACEHOLDER_BYTES = 255;

  /// The longest string of a binary file that is replaced, including its padding.
  private static final int MAX_STRING_BYTES = (int) (256 * ByteUnits.KIB);

  /// How many bytes before a prefix [#BEFORE] may need to examine.
  private static final int CONTEXT_BYTES = 32;

  /// The characters allowed in the new path, which is inserted into scripts without quotes.
  private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_/.@+-]+");

  /// Tests the text that comes before a prefix. Its three alternatives are, in order:
  ///
  /// - The prefix starts a path: the preceding character can't be part of a longer path.
  /// - The prefix is a shell default value, as in `${DIR:-/opt/env}`.
  /// - The prefix follows an option, as in `-L/opt/env/lib`.
  private static final String BEFORE =
      "(?:(?<![\\w.})~\\x80-\\xff-])|(?<=[:+]-)|(?<=(?:^|[^\\w/.-])-[A-Za-z]{1,10}))";

  /// Matches the context after a prefix. The prefix's last folder name must end there, so that
  /// `/opt/env` doesn't match in `/opt/env2` or `/opt/env.old`.
  private static final String AFTER = "(?![\\w\\x80-\\xff-]|\\.\\w)";

  /// An extra condition for a prefix with only one component, such as `/data` or `/env`. Libraries
  /// may contain such short paths for unrelated reasons. In files outside `bin`, the prefix is
  /// therefore replaced only if a standard subfolder follows it, as in `/env/lib`.
  private static final String FOLLOWED_BY_ENVIRONMENT_FOLDER =
      "(?=/(?:bin|etc|include|lib|libexec|share|ssl)\\b)";

  private final Path root;
  private final List<Path> prefixes;
  private final Runnable checkCancelled;

  /// The prefixes, longest first. All strings in this class hold one byte per character, because
  /// files can have any encoding.
  private final List<String> oldPaths;

  private final String newPath;

  /// Matches a prefix in a file under `bin`.
  private final Pattern inScripts;

  /// Matches a prefix in any other file. See [#FOLLOWED_BY_ENVIRONMENT_FOLDER].
  private final Pattern inLibraries;

  /// The file keys (inodes) of the files that have been rewritten.
  private final Set<Object> rewritten = new HashSet<>();

  /// The last file in which a prefix couldn't be replaced, if any.
  private @Nullable Path notRelocated;

  EnvironmentRelocator(Path root, List<Path> prefixes, Runnable checkCancelled) {
    this.root = root;
    this.prefixes = List.copyOf(prefixes);
    this.checkCancelled = checkCancelled;
    this.oldPaths =
        prefixes.stream()
            .map(EnvironmentRelocator::asByteString)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    this.newPath = asByteString(root);
    this.inScripts = pattern("");
    this.inLibraries = pattern(FOLLOWED_BY_ENVIRONMENT_FOLDER);
  }

  /// Whether an environment can work in this folder.
  static boolean canRelocateTo(Path folder) {
    return PLAIN.matcher(folder.toString()).matches()
        && asByteString(folder).length() <= MAX_PATH_BYTES;
  }

  private static String asByteString(Path path) {
    return new String(path.toString().getBytes(UTF_8), ISO_8859_1);
  }

  /// Builds a pattern that matches any of the prefixes, between `BEFORE` and `AFTER`.
  ///
  /// @param afterShortPath an extra condition for the prefixes that have only one component
  private Pattern pattern(String afterShortPath) {
    return Pattern.compile(
        oldPaths.stream()
            .map(path -> Pattern.quote(path) + (path.lastIndexOf('/') == 0 ? afterShortPath : ""))
            .collect(Collectors.joining("|", "(?=/)" + BEFORE + "(?:", ")" + AFTER)));
  }

  /// Relocates the environment. Returns one of the files that still refer to a prefix, if there are
  /// any.
  Optional<Path> run() throws IOException {
    if (prefixes.isEmpty()) {
      return Optional.empty();
    }
    try (Stream<Path> all = Files.walk(root)) {
      for (Iterator<Path> paths = all.iterator(); paths.hasNext(); ) {
        Path path = paths.next();
        var found = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        if (found.isSymbolicLink()) {
          retarget(path);
        } else if (found.isRegularFile()
            && !isIrrelevant(root.relativize(path).toString())
            && !rewritten.contains(found.fileKey()) // Skip another hard link to a rewritten file.
            && relocate(path, found.size())) {
          rewritten.add(found.fileKey());
        }
      }
    }
    return Optional.ofNullable(notRelocated).map(root::relativize);
  }

  /// Whether a file needs no relocation. Python corrects the path in a `.pyc` file as it loads it,
  /// and ignores the file if its source has changed. Nothing reads conda's metadata while a command
  /// runs.
  private static boolean isIrrelevant(String name) {
    return name.endsWith(".pyc") || name.startsWith("conda-meta/");
  }

  /// Redirects a symbolic link whose target is under a prefix, unless it is already under `root`.
  private void retarget(Path link) throws IOException {
    Path target = Files.readSymbolicLink(link);
    Optional<Path> prefix = prefixes.stream().filter(target::startsWith).findFirst();
    if (prefix.isPresent() && !target.startsWith(root)) {
      Files.delete(link);
      Files.createSymbolicLink(link, root.resolve(prefix.get().relativize(target)));
    }
  }

  /// Replaces the prefixes in one file, and returns whether it contained any.
  private boolean relocate(Path file, long sizeBytes) throws IOException {
    Pattern prefix = file.startsWith(root.resolve("bin")) ? inScripts : inLibraries;
    boolean found = false;
    // The file position after the last binary string that was handled, where the search resumes.
    long nextString = 0;
    try (FileChannel in = FileChannel.open(file, READ, NOFOLLOW_LINKS)) {
      for (long start = 0; start < sizeBytes; start += WINDOW_BYTES) {
        checkCancelled.run();
        // This round handles the prefixes that begin in the `WINDOW_BYTES` after `start`. It also
        // reads a little before them for `BEFORE`, and enough after them for a whole string.
        long from = Math.max(0, start - CONTEXT_BYTES);
        String window = read(in, from, start - from + WINDOW_BYTES + MAX_STRING_BYTES);
        if (oldPaths.stream().noneMatch(window::contains)) {
          continue;
        }
        // A file without NULs is text, and is rewritten in one go if it is small enough.
        if (!found && sizeBytes <= MAX_TEXT_BYTES && window.indexOf('\0') < 0) {
          String text = read(in, 0, sizeBytes);
          if (text.indexOf('\0') < 0) {
            replaceText(file, text, prefix.matcher(text));
            return true;
          }
        }
        found = true;
        // Treat the file as binary, and replace one string at a time. `at` is an index in `window`,
        // and `from + at` is the corresponding file position.
        Matcher next = prefix.matcher(window);
        int at = (int) (Math.max(start, nextString) - from);
        while (find(next, window, at) && from + next.start() < start + WINDOW_BYTES) {
          at = replaceString(file, from, window, next);
          nextString = from + at;
        }
      }
    }
    return found;
  }

  /// Rewrites a text file. The new size is checked first, because a file full of short prefixes
  /// could outgrow the worker's heap.
  private void replaceText(Path file, String text, Matcher prefix) throws IOException {
    long growthBytes =
        prefix.results().mapToLong(match -> newPath.length() - match.group().length()).sum();
    if (text.length() + growthBytes > MAX_TEXT_BYTES) {
      notRelocated = file;
      return;
    }
    String replaced = prefix.replaceAll(Matcher.quoteReplacement(newPath));
    if (!replaced.equals(text)) {
      write(file, 0, replaced, replaced.length());
    }
  }

  /// Works like [Matcher#find(int)], but is many times faster in a large library.
  private boolean find(Matcher prefix, String window, int from) {
    prefix.useTransparentBounds(true).useAnchoringBounds(false);
    for (int at = window.indexOf('/', from); at >= 0; at = window.indexOf('/', at + 1)) {
      for (String path : oldPaths) {
        if (window.startsWith(path, at) && prefix.region(at, window.length()).lookingAt()) {
          return true;
        }
      }
    }
    return false;
  }

  /// Replaces the prefixes in one NUL-terminated string of a binary file, and returns the index in
  /// `window` at which the string ends. If too little padding follows the string, the file is left
  /// unchanged and recorded in `notRelocated`.
  ///
  /// @param offset the position of `window` in the file
  /// @param first a matcher that has just found the string's first prefix
  private int replaceString(Path file, long offset, String window, Matcher first)
      throws IOException {
    int start = first.start();
    int firstEnd = first.end();
    int terminator = window.indexOf('\0', start);
    int end = terminator < 0 ? window.length() : terminator;
    var replaced = new StringBuilder();
    int copied = start;
    long paddingBytes = 0;
    // Build the new string, and add up the padding that conda must have left after the old one:
    // each prefix replaced a placeholder, so a prefix of 20 bytes implies 235 NULs.
    first.region(start, end);
    for (; end + paddingBytes < window.length() && first.find(); copied = first.end()) {
      replaced.append(window, copied, first.start()).append(newPath);
      paddingBytes += Math.max(1, PLACEHOLDER_BYTES - first.group().length());
    }
    replaced.append(window, copied, end);
    // Overwrite the string only if its terminator and all of that padding are really there.
    if (end + paddingBytes < window.length()
        && window.substring(end, (int) (end + paddingBytes + 1)).chars().allMatch(it -> it == 0)) {
      replaced.repeat('\0', Math.max(0, end - start - replaced.length()));
      write(file, offset + start, replaced.toString(), /* maxSizeBytes= */ Long.MAX_VALUE);
    } else if (!window.startsWith("/include", firstEnd)) {
      // Report the file, unless the string is the path of a C header, which only debuggers use.
      notRelocated = file;
    }
    return end;
  }

  private static String read(FileChannel in, long position, long maxBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(maxBytes, in.size() - position));
    while (bytes.hasRemaining()) {
      if (in.read(bytes, position + bytes.position()) < 0) {
        break;
      }
    }
    return new String(bytes.array(), 0, bytes.position(), ISO_8859_1);
  }

  /// Changes the file in place, so that it keeps its owner and mode. The file is then truncated if
  /// it is longer than `maxSizeBytes`.
  private static void write(Path file, long position, String text, long maxSizeBytes)
      throws IOException {
    Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(file));
    if (mode.add(PosixFilePermission.OWNER_WRITE)) {
      Files.setPosixFilePermissions(file, mode);
    }
    try (FileChannel out = FileChannel.open(file, WRITE, NOFOLLOW_LINKS)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(ISO_8859_1));
      while (bytes.hasRemaining()) {
        out.write(bytes, position + bytes.position());
      }
      out.truncate(maxSizeBytes);
    }
  }
}
