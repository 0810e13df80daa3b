package dev.millrace.program;

import java.io.IOException;
import java.io.OutputStream;

/// An instruction that can sort lines for a command that reduces them by key. The key of a line is
/// its text before the first separator. Thread-safe.
public interface KeySorter {
  /// Returns a call that sorts the lines of its input by their bytes, and divides them into ranges
  /// of whole keys. Its answer is what `reducer` writes for each range, in order.
  ///
  /// @param separator one ASCII character, or empty if the user left the default, a tab
  Call byKey(String separator, Reducer reducer);

  /// Computes the answer for one range of keys.
  interface Reducer {
    /// Writes the result for these lines.
    ///
    /// @param range describes the keys for people, such as `keys from 'a' and before 'f'`
    void reduce(String range, Lines lines, OutputStream output, TaskContext context)
        throws IOException;
  }

  /// The sorted lines of a range.
  interface Lines {
    /// Writes all lines. Any one thread may call this once, before [Reducer#reduce] returns. It
    /// uses [TaskContext#buffer].
    void writeTo(OutputStream target) throws IOException;
  }
}
