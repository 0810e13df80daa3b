package dev.millrace.console.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunCommandLineTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '~',
      value = {
        "awk -F, '{ s += $2 } END { print s }' => awk",
        "LC_ALL=C TZ='a b' /usr/bin/sort | uniq -c => sort",
        "~#!/bin/bash\n# align; then sort\nset -euo pipefail\ncd /tmp && bwa mem {} | samtools sort~ => bwa",
        "for f in a b; do gzip \"$f\"; done => gzip",
        "if test -s x; then Rscript a.R; fi => Rscript",
        "echo \"a; b\" => echo",
        "\"$TOOL\" --fast => none"
      })
  void aCommandIsNamedAfterItsMainProgram(String command, String name) {
    assertThat(RunCommandLine.programOf(command).orElse("none")).isEqualTo(name);
  }
}
