package dev.millrace.cli;

import dev.millrace.base.Id128;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.help.BashCompletion;
import dev.millrace.cli.help.Manual;
import dev.millrace.cli.help.ZshCompletion;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.ListRequest;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Prints a shell completion script. The script also calls this command to look up file names and
/// job IDs.
final class CompletionCommand implements Command {
  /// The maximum number of completions to print.
  private static final int MAX_NAMES = 200;

  private static final String NAMES = "names";
  private static final String JOBS = "jobs";

  @Override
  public void define(Syntax syntax) {
    syntax
        .words(
            "bash|zsh",
            1,
            2,
            "The shell to generate the script for. (The scripts use 'names PREFIX' and 'jobs PREFIX' internally)")
        .example("source <(millrace completion bash)");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    List<String> words = arguments.words();
    String beginning = arguments.optionalWord(1).orElse("");
    switch (words.getFirst()) {
      case NAMES ->
          names(beginning, session).stream()
              .filter(name -> name.chars().noneMatch(Character::isISOControl))
              .forEach(session::line);
      case JOBS ->
          session.jobs().list(JobFilter.ALL, idAfter(beginning), MAX_NAMES).entries().stream()
              .map(job -> job.job().id().toString())
              .filter(id -> id.startsWith(beginning))
              .forEach(session::line);
      default -> {
        String shell = ValueParser.oneOf(ValueParser.WORD, words.getFirst(), "bash", "zsh");
        Manual manual = CommandPages.manual(session);
        String script = shell.equals("zsh") ? ZshCompletion.of(manual) : BashCompletion.of(manual);
        session.line(script.stripTrailing());
      }
    }
  }

  /// Returns the smallest job ID that sorts after every ID with the typed prefix, if one exists.
  /// Jobs are listed in descending order, so the listing starts from there.
  private static Optional<JobId> idAfter(String beginning) {
    if (!beginning.matches("[0-9a-f]{1,32}") || beginning.matches("f+")) {
      return Optional.empty();
    }
    BigInteger next =
        new BigInteger(beginning, 16).add(BigInteger.ONE).shiftLeft(4 * (32 - beginning.length()));
    return Optional.of(
        new JobId(new Id128(next.shiftRight(Long.SIZE).longValue(), next.longValue())));
  }

  /// Returns the completions of a stored file's name: matching buckets, followed by a slash, or
  /// matching keys up to their next slash.
  private static List<String> names(String beginning, Session session) {
    String scheme = ObjectName.SCHEME;
    if (beginning.startsWith(scheme)) {
      return paths(beginning.substring(scheme.length()), session).stream()
          .map(scheme::concat)
          .toList();
    }
    boolean unfinished = !beginning.isEmpty() && scheme.startsWith(beginning);
    List<String> found = new ArrayList<>(paths(beginning, session));
    if (unfinished) {
      paths("", session).forEach(path -> found.add(scheme + path));
    }
    return found;
  }

  private static List<String> paths(String beginning, Session session) {
    Files files = session.files();
    int slash = beginning.indexOf('/');
    if (slash < 0) {
      return files.buckets().stream()
          .map(bucket -> bucket.name() + "/")
          .filter(name -> name.startsWith(beginning))
          .limit(MAX_NAMES)
          .toList();
    }
    BucketName bucket = new BucketName(beginning.substring(0, slash));
    ListRequest request =
        new ListRequest(
            bucket, beginning.substring(slash + 1), "/", false, Optional.empty(), MAX_NAMES);
    StoredListing listing = new StoredListing(files, request);
    return listing.stream().limit(MAX_NAMES).map(item -> bucket + "/" + item.name()).toList();
  }
}
