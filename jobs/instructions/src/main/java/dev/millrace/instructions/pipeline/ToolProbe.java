package dev.millrace.instructions.pipeline;

import dev.millrace.program.PipelineHost;
import dev.millrace.program.TaskContext;

/// Checks that a worker's tools behave as the plan assumes. The JVM imitates GNU's tools, but a
/// machine may have BusyBox, uutils or a `cut` that counts characters. Tools that run for real,
/// such as most uses of `sed`, must only behave alike on all workers.
final class ToolProbe {
  static final String SCRIPT =
      """
      sample() { printf 'b  10,\\303\\251x\\n\\tB 9,a\\n_a 010\\n\\nb  10,\\303\\251x\\n\\377 1K'; }
      sample | cut -c7-8; sample | cut -d, -f2
      sample | tr -cs '[:alpha:]' '[\\n*]'; sample | tr '[:lower:]' '[:upper:]'
      sample | grep -v x 2> /dev/null; sample | grep -ci b
      sample | awk '{print $2, $1}'
      sample | sort | uniq -c; sample | sort -fu; sample | sort -k2,2n; sample | sort -k2hr
      sample | wc; sample | wc -l
      echo =====
      sample | awk '{print length, toupper($0), $2 / 3}' 2> /dev/null
      sample | sed 's/\\w./<&>/g'; sample | grep -aio '[[:alpha:]].'
      """;

  private static final String DIVIDER = "=====\n";

  /// What GNU's tools print before the divider, with each byte as one character.
  static final String EXPECTED =
      """
      \303\251



      \303\251

      \303\251x
      a
      _a 010

      \303\251x
      \377 1K
      b
      x
      B
      a
      a
      b
      x
      KB  10,\303\251X
      \tB 9,A
      _A 010

      B  10,\303\251X
      \377 1K\tB 9,a
      _a 010

      3
      10,\303\251x b
      9,a B
      010 _a
      \s
      10,\303\251x b
      1K \377
            1\s
            1 \tB 9,a
            1 _a 010
            2 b  10,\303\251x
            1 \377 1K

      \tB 9,a
      b  10,\303\251x
      _a 010
      \377 1K

      \377 1K
      \tB 9,a
      _a 010
      b  10,\303\251x
      b  10,\303\251x
      \377 1K
      _a 010
      b  10,\303\251x
      b  10,\303\251x
      \tB 9,a

            5       9      39
      5
      """;

  private ToolProbe() {}

  /// Returns a number that identifies the behaviour of the tools that aren't imitated.
  ///
  /// @throws NotExactException if the others differ from the JVM
  static long fingerprint(PipelineHost host, TaskContext context) {
    String output = host.probeTools(SCRIPT, context);
    if (!output.startsWith(EXPECTED + DIVIDER)) {
      throw new NotExactException("a worker's standard tools don't behave like GNU's");
    }
    return Integer.toUnsignedLong(output.hashCode());
  }
}
