package dev.millrace.cli.buckets;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.model.BucketName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Removes empty buckets.
public final class RemoveBucketCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.words(
        "BUCKET…",
        1,
        Syntax.ANY,
        "The buckets to remove. To empty a bucket first, run 'millrace rm --recursive --versions BUCKET'");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<BucketName> removed = new ArrayList<>();
    session.forEachItem(
        BucketArguments.buckets(arguments.words()),
        bucket -> {
          session.files().deleteBucket(bucket);
          removed.add(bucket);
        });
    if (session.json()) {
      session.printJson(
          removed.stream(), bucket -> Map.of("bucket", bucket.value(), "removed", true));
    }
  }
}
