package dev.millrace.plugin;

import java.util.List;

/// A program of your own. People run it with `millrace run NAME`. This example changes the letters
/// a to z to capitals:
///
/// ```java
/// public final class Upper implements Instruction {
///   @Override public String name() { return "upper"; }
///   @Override public String description() { return "Changes a to z to capitals."; }
///   @Override public Call call(Options options) { return new UpperCall(); }
///
///   private record UpperCall() implements Call.Filter {
///     @Override public Split split() { return new Split.Bytes(1 << 20); }
///     @Override public void run(Piece piece, OutputStream answer) throws IOException {
///       byte[] buffer = new byte[1 << 16];
///       for (Segment segment : piece.segments()) {
///         InputStream input = segment.open();
///         for (int n = input.read(buffer); n > 0; n = input.read(buffer)) {
///           for (int i = 0; i < n; i++) {
///             buffer[i] -= buffer[i] >= 'a' && buffer[i] <= 'z' ? 32 : 0;
///           }
///           answer.write(buffer, 0, n);
///         }
///       }
///     }
///   }
/// }
/// ```
///
/// Millrace finds the class with `java.util.ServiceLoader`. So the class is public, has a
/// constructor without parameters, and is named in the file
/// `META-INF/services/dev.millrace.plugin.Instruction` of its jar. There is one instance in each
/// process. Many threads use it at once, so it must not have state that changes. Its name,
/// description, options and example are read once, when the jar is loaded.
public interface Instruction {
  /// The name that people type: 1 to 64 lower-case letters, digits and hyphens, with a letter or
  /// digit first. No other instruction may have the same name.
  String name();

  /// One sentence that says what the instruction does; up to 1,000 characters.
  String description();

  /// The options that people can use, in the order in which help shows them. Millrace reads and
  /// checks the arguments, and explains the options in `millrace run NAME --help`.
  default List<Option> options() {
    return List.of();
  }

  /// An example for the help page, without `millrace run`: `tally -f 9 apache_access.log`. One line
  /// of up to 500 characters. If it is empty, Millrace makes one from the options.
  default String example() {
    return "";
  }

  /// Creates a call from the given options. Millrace calls this method when a job is submitted, and
  /// may call it again, for example on each node that runs the job's tasks, or after a restart. The
  /// same options must always produce the same call. The method must return within ten seconds.
  ///
  /// @throws InstructionException if the options contradict each other, or a text value is invalid.
  ///   The user sees the message, followed by the usage
  Call call(Options options);
}
