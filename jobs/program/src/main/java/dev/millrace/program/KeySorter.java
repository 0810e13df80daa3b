package dev.millrace.program;

import java.io.IOException;
import java.io.OutputStream;

/// An instruction that can sort lines for a command that reduces them by key. The key of a line is
/// its text before the first separator. Thread-safe.
public interface KeySorter {
  /// Returns a call that sorts its input lines bytewise and partitions them into ranges, keeping
  /// all lines of a key in one range. The call's result is the output of `reducer` for each range,
  /// in order.
  ///
  /// @param separator one ASCII character, or empty for the default, a tab
  Call byKey(String separator, Reducer reducer);

  /// Computes the output for one range of keys.
  interface Reducer {
    /// Writes the output for these lines.
    ///
    /// @param range a human-readable description of the keys, such as `keys from 'a' and before
    ///   'f'`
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
