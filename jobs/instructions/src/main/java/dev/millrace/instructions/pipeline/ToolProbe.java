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
      "\303\251\n\n\n\n\303\251\n\n\303\251x\na\n_a 010\n\n\303\251x\n"
          + "\377 1K\nb\nx\nB\na\na\nb\nx\nKB  10,\303\251X\n\tB 9,A\n_A 010\n"
          + "\nB  10,\303\251X\n\377 1K\tB 9,a\n_a 010\n\n3\n10,\303\251x b\n"
          + "9,a B\n010 _a\n \n10,\303\251x b\n1K \377\n      1 \n      1 \tB 9,a\n"
          + "      1 _a 010\n      2 b  10,\303\251x\n      1 \377 1K\n\n\tB 9,a\n"
          + "b  10,\303\251x\n_a 010\n\377 1K\n\n\377 1K\n\tB 9,a\n_a 010\n"
          + "b  10,\303\251x\nb  10,\303\251x\n\377 1K\n_a 010\nb  10,\303\251x\n"
          + "b  10,\303\251x\n\tB 9,a\n\n      5       9      39\n5\n";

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
