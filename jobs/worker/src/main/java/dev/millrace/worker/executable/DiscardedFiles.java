package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.program.RunNotes;
import dev.millrace.sandbox.BackgroundProcesses;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// Finds the files that a command leaves in its working folder when its result is standard output.
///
/// The folder is inside the sandbox, so a script around the command sends the names through
/// standard error, each between [#MARK] and a zero byte. This class takes them out again. Hidden
/// files and empty folders are left out: the folder is also the command's `HOME`. Not thread-safe.
final class DiscardedFiles {
  private static final String WORD = "millrace-left:";
  private static final byte[] MARK = ("\0" + WORD).getBytes(UTF_8);
  private static final int NAME_BYTES = 512;

  /// Defines the shell function `_settle`, which returns when the command's [BackgroundProcesses]
  /// are done. It asks for that with an empty name on descriptor 3, unless the script is alone in a
  /// namespace with the first process.
  static final String SETTLE =
      """
      _settle() {
        set -- /proc/[0-9]*
        [ $# = 2 ] || (printf '\\0millrace-left:\\0' >&3; exec %s)
      } 2> /dev/null
      """
          .formatted(BackgroundProcesses.HOLD);

  /// The first argument lists the statuses that count as success. Its own standard error is closed,
  /// because the shell would report a signal there.
  private static final String SCRIPT =
      """
      exec 3>&2 2> /dev/null
      _ok=$1 _before=
      shift
      for _name in *; do _before=$_before//$_name//; done
      (exec "$@" 2>&3 3>&-)
      _status=$? _room=%d
      case $_ok in *" $_status "*) _settle ;; esac
      for _name in * out/*; do
        case $_before in *"//$_name//"*) continue ;; esac
        if [ -d "$_name" ]; then
          _name=$_name/
          set -- "$_name"*
          [ -e "$1" ] || continue
        elif [ ! -f "$_name" ]; then
          continue
        fi
        printf '\\0millrace-left:%%s\\0' "$_name" >&3
        [ $((_room -= 1)) -ge 0 ] || break
      done
      exit $_status
      """
          .formatted(RunNotes.NAMED_FILES);

  private final List<String> names = new ArrayList<>();
  private final ByteArrayOutputStream name = new ByteArrayOutputStream();

  /// The bytes of [#MARK] that have come and are held back.
  private int matched;

  private boolean settling;

  /// The words to put before those of a command.
  ///
  /// @param okStatuses the statuses that count as success, besides 0
  static List<String> wrapper(List<Integer> okStatuses) {
    return List.of(
        "/usr/bin/sh",
        "-c",
        SETTLE + SCRIPT,
        "sh",
        okStatuses.stream().map(String::valueOf).collect(Collectors.joining(" ", " 0 ", " ")));
  }

  /// Whether the script has called `_settle`, and waits for the worker.
  boolean settling() {
    return settling;
  }

  /// Takes the next bytes of standard error, and returns those that the command wrote.
  byte[] filter(byte[] bytes, int length) {
    // Programs can say gigabytes. A block without a mark is passed on in one piece, up to its last
    // bytes, where one may begin.
    int plain = length - MARK.length;
    boolean unmarked =
        plain > 0
            && matched < MARK.length
            && (matched == 0 || bytes[0] != MARK[matched])
            && !new String(bytes, 0, length, ISO_8859_1).contains(WORD);
    ByteBuffer rest = ByteBuffer.allocate(length + MARK.length);
    if (unmarked) {
      rest.put(MARK, 0, matched).put(bytes, 0, plain);
      matched = 0;
    }
    for (int i = unmarked ? plain : 0; i < length; i++) {
      byte next = bytes[i];
      if (matched == MARK.length) {
        takeName(next);
        continue;
      }
      if (matched > 0 && next != MARK[matched]) {
        rest.put(MARK, 0, matched);
        matched = 0;
      }
      if (next == MARK[matched]) {
        matched++;
      } else {
        rest.put(next);
      }
    }
    return Arrays.copyOf(rest.array(), rest.position());
  }

  /// What was held back at the end of standard error.
  byte[] finish() {
    return Arrays.copyOf(MARK, matched);
  }

  List<String> names() {
    return List.copyOf(names);
  }

  private void takeName(byte next) {
    if (next != 0 && name.size() < NAME_BYTES) {
      name.write(next);
      return;
    }
    if (name.size() == 0) {
      settling = true;
    } else if (names.size() <= RunNotes.NAMED_FILES) {
      names.add(name.toString(UTF_8));
    }
    name.reset();
    matched = 0;
  }
}
