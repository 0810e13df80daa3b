package dev.millrace.cli.buckets;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Durations;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.client.operation.RetentionOperations.KeepRule;
import dev.millrace.client.operation.RetentionOperations.OfBucket;
import dev.millrace.client.operation.RetentionOperations.RuleEffect;
import dev.millrace.client.operation.RetentionOperations.SetRule;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings.Versioning;
import java.util.Optional;

/// The `millrace keep` command. It shows or changes a bucket's *keep rule*, which says how long the
/// bucket keeps files and old versions. S3 lifecycle rules can set further limits, which are shown
/// too.
///
/// Files are kept either `always` or *by requests*. By requests, a version is kept for one period
/// per download, counted from its creation, and for at least one period. With a period of a week, a
/// version that was downloaded three times expires three weeks after it was created.
public final class KeepCommand implements Command {
  private static final String ALWAYS = "always";
  private static final String BY_REQUESTS = "by-requests";
  private static final String CONTINUATION_INDENT = "\n              ";

  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "TIME",
            "How long to keep a version after it is replaced or deleted, such as 30d, or 'always'. After that, it is permanently deleted",
            "--old-versions")
        .value(
            "RULE",
            "How long to keep files: 'always', or 'by-requests' to let each version expire unless downloads extend its lifetime, as job results do",
            "--files")
        .flag(
            "Show what the rule would permanently delete without changing anything",
            "-n",
            "--dry-run")
        .words("BUCKET", /* fewest= */ 1, /* most= */ 1, "The bucket")
        .example("millrace keep backup --old-versions 30d")
        .example("millrace keep outbox --files by-requests --dry-run");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    BucketName bucket = BucketArguments.bucket(arguments.word(0));
    // Each value is empty if its option wasn't given. `oldVersions` is 0 for "always".
    Optional<Long> oldVersions = arguments.lifetimeMillis("--old-versions", ALWAYS);
    Optional<Boolean> byRequests = arguments.binaryChoice("--files", BY_REQUESTS, ALWAYS);
    if (oldVersions.isEmpty() && byRequests.isEmpty()) {
      KeepRule rule = session.call(RetentionOperations.GET_KEEP_RULE, new OfBucket(bucket));
      Versioning versioning = versioning(bucket, session);
      session.printResult(fields(rule, versioning), text(rule, versioning));
      return;
    }
    boolean dryRun = arguments.flag("--dry-run");
    RuleEffect effect =
        session.call(
            RetentionOperations.SET_KEEP_RULE,
            new SetRule(bucket, oldVersions, byRequests, dryRun));
    Versioning versioning = versioning(bucket, session);
    if (session.json()) {
      session.printJson(
          fields(effect.rule(), versioning)
              .with("notBeforeMillis", effect.notBeforeMillis())
              .with("dueVersions", effect.dueVersions())
              .with("dueBytes", effect.dueBytes())
              .with("laterVersions", effect.laterVersions())
              .with("complete", effect.complete())
              .with("dryRun", dryRun));
    } else {
      session.line(text(effect.rule(), versioning));
      printEffect(effect, dryRun, session);
    }
  }

  /// Prints how many existing versions the new rule deletes. A new rule deletes nothing before
  /// `notBeforeMillis`, so that a mistake can be undone. `dueVersions` are deleted at that time,
  /// and `laterVersions` afterwards. If the bucket has too many versions to count, `complete` is
  /// false and the counts are lower bounds.
  private static void printEffect(RuleEffect effect, boolean dryRun, Session session) {
    String will = dryRun ? " would" : " will";
    String atLeast = effect.complete() ? "" : "at least ";
    if (effect.dueVersions() > 0) {
      String time = session.time(effect.notBeforeMillis());
      session.line(
          "%s%s (%s)%s be permanently deleted starting %s"
              .formatted(
                  atLeast,
                  Printable.count(effect.dueVersions(), "stored version"),
                  ByteUnits.format(effect.dueBytes()),
                  will,
                  time));
    }
    if (effect.laterVersions() > 0 || !effect.complete()) {
      session.line(
          atLeast
              + Printable.count(effect.laterVersions(), "stored version")
              + will
              + " be destroyed later");
    }
    if (dryRun) {
      session.line("nothing was changed");
    } else if (effect.dueVersions() + effect.laterVersions() > 0) {
      session.line(
          "to keep them: millrace keep %s --files always --old-versions always"
              .formatted(effect.rule().bucket()));
    }
  }

  private static Versioning versioning(BucketName name, Session session) {
    return BucketArguments.find(name, session).settings().versioning();
  }

  private static JsonFields fields(KeepRule rule, Versioning versioning) {
    JsonFields fields =
        new JsonFields()
            .with("bucket", rule.bucket().value())
            .with("files", rule.byRequests() ? BY_REQUESTS : ALWAYS)
            .with("oldVersionsMillis", rule.oldVersionsMillis())
            .with("versioning", Printable.word(versioning));
    if (!rule.lifecycle().isEmpty()) {
      fields.with("lifecycle", rule.lifecycle().stream().map(RecordJson::fields).toList());
    }
    return fields;
  }

  /// Describes how long current files and old versions are kept. `rule.limits` combines the keep
  /// rule's phrase with any S3 lifecycle limits, which are printed one per line.
  private static String text(KeepRule rule, Versioning versioning) {
    String period = Durations.format(rule.periodMillis());
    String files =
        rule.byRequests()
            ? "by requests (%s from creation for each download, at least %s)"
                .formatted(period, period)
            : ALWAYS;
    String oldVersions =
        switch (versioning) {
          case ENABLED -> oldVersions(rule);
          case SUSPENDED ->
              "not kept (versioning is suspended); those stored while it was enabled: "
                  + oldVersions(rule);
          case OFF -> "not kept (versioning is off)";
        };
    return "files:        "
        + String.join(CONTINUATION_INDENT, rule.limits(/* oldVersions= */ false, files))
        + "\nold versions: "
        + oldVersions;
  }

  private static String oldVersions(KeepRule rule) {
    Optional<String> age =
        rule.oldVersionsMillis()
            .map(millis -> Durations.format(millis) + " after they were replaced or deleted");
    String byKeepRule =
        rule.byRequests()
            ? "by requests" + age.map(text -> ", and at least " + text).orElse("")
            : age.orElse(ALWAYS);
    return String.join(CONTINUATION_INDENT, rule.limits(/* oldVersions= */ true, byKeepRule));
  }
}
