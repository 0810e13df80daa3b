package org.example.tally;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.plugin.Call;
import dev.millrace.plugin.Instruction;
import dev.millrace.plugin.InstructionException;
import dev.millrace.plugin.Option;
import dev.millrace.plugin.Options;
import java.util.List;

/// An example plug-in that counts how often each value of a field occurs, and lists the most
/// frequent first. The result is what `cut -f N | sort | uniq -c | sort -rn` prints with LC_ALL=C,
/// for all inputs together.
///
/// For Millrace to find a plug-in, its class must be public, have a no-argument constructor, and be
/// listed in `META-INF/services/dev.millrace.plugin.Instruction`.
public final class TallyInstruction implements Instruction {
  @Override
  public String name() {
    return "tally";
  }

  @Override
  public String description() {
    return "Counts how often each value of a field comes.";
  }

  /// Declares the options. Millrace generates help and shell completion from this list, and
  /// validates the user's arguments against it.
  @Override
  public List<Option> options() {
    return List.of(
        Option.number("field", 1, 1_000_000, "Which field of each line, from 1")
            .letter("f")
            .called("N")
            .required(),
        Option.text("delimiter", "CHAR", "What stands between fields, one byte (default: a tab)")
            .letter("d"));
  }

  @Override
  public String example() {
    return "tally -f 9 -d ' ' apache_access.log";
  }

  /// Creates the call for one job. It checks the one rule that [#options] can't express: the
  /// delimiter must be a single byte.
  @Override
  public Call call(Options options) {
    byte[] delimiter = {'\t'};
    if (options.has("delimiter")) {
      delimiter = options.text("delimiter").getBytes(UTF_8);
    }
    if (delimiter.length != 1) {
      throw new InstructionException("the delimiter must be one byte");
    }
    return new TallyCall(options.number("field"), delimiter[0]);
  }
}
