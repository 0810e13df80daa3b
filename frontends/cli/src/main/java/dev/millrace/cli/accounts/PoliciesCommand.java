package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.PolicyOperations;
import dev.millrace.client.operation.PolicyOperations.BucketDialect;
import dev.millrace.client.operation.PolicyOperations.Dialect;
import dev.millrace.client.operation.PolicyOperations.NamedPolicy;
import dev.millrace.client.operation.PolicyOperations.OfBucket;
import dev.millrace.client.operation.PolicyOperations.SetPolicy;
import dev.millrace.local.LocalErrors;
import dev.millrace.model.BucketName;
import dev.millrace.tables.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// `millrace policies` lists and changes the S3 policies for accounts and groups. It also shows or
/// sets a bucket's *dialect*: whether its bucket policy is interpreted as AWS or as MinIO would.
public final class PoliciesCommand implements Command {

  /// The maximum number of bytes read from a policy file. The node's own limit is lower.
  private static final int MAX_FILE_BYTES = 100 << 10;

  @Override
  public void define(Syntax syntax) {
    syntax.actions(
        "ls", "show POLICY", "set POLICY FILE", "rm POLICY", "dialect BUCKET [aws|minio]");
    syntax
        .actionWords("Use 'users attach' or 'groups attach' to assign a policy")
        .example("millrace policies set uploads uploads.json")
        .example("millrace policies show readonly")
        .example("millrace policies dialect photos aws");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "ls" ->
          session.list(
              all(session),
              new Table("NAME", "USERS", "GROUPS"),
              it -> List.of(Printable.of(it.name()), names(it.users()), names(it.groups())));
      case "show" -> show(arguments.word(1), session);
      case "set" -> set(arguments.word(1), session.path(arguments.word(2)), session);
      case "rm" -> {
        String name = arguments.word(1);
        var _ = session.call(PolicyOperations.REMOVE, new Named(name));
        session.printResult(Map.of("removed", name), "removed policy " + Printable.of(name));
      }
      default -> dialect(arguments, session);
    }
  }

  private static List<NamedPolicy> all(Session session) {
    return session.call(PolicyOperations.LIST).policies();
  }

  private static void show(String name, Session session) {
    List<NamedPolicy> found = all(session).stream().filter(it -> it.name().equals(name)).toList();
    if (found.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_RECORD,
          "policy '"
              + Printable.of(name)
              + "': no such policy: run 'millrace policies' to list them");
    }
    for (NamedPolicy policy : found) {
      session.printResult(
          policy,
          policy
              .document()
              .lines()
              .map(line -> Printable.of(line.replace("\t", "  ")))
              .collect(Collectors.joining("\n")));
      session.printNotice(holders(policy));
      policy.leftOut().forEach(session::printNotice);
    }
  }

  private static void set(String name, Path file, Session session) {
    String document;
    try (InputStream in = Files.newInputStream(file)) {
      document = TextFile.decode(file.toString(), in.readNBytes(MAX_FILE_BYTES));
    } catch (IOException e) {
      throw LocalErrors.reading(file, e);
    }
    NamedPolicy policy = session.call(PolicyOperations.SET, new SetPolicy(name, document));
    session.printResult(policy, "set policy " + Printable.of(name) + "; " + holders(policy));
    policy.leftOut().forEach(session::printNotice);
  }

  private static void dialect(Arguments arguments, Session session) {
    var bucket = new BucketName(arguments.word(1));
    Millrace node = session.millrace();
    BucketDialect answer =
        arguments
            .optionalWord(2)
            .map(word -> ValueParser.constant(ValueParser.WORD, word, Dialect.values()))
            .map(it -> node.call(PolicyOperations.SET_DIALECT, new BucketDialect(bucket, it)))
            .orElseGet(() -> node.call(PolicyOperations.DIALECT, new OfBucket(bucket)));
    session.printResult(
        answer,
        bucket
            + switch (answer.dialect()) {
              case AWS -> ": aws: its policy applies to every caller, and ACL headers are honoured";
              case MINIO ->
                  ": minio: its policy applies only to anonymous callers, and ACL headers are ignored";
            });
  }

  private static String holders(NamedPolicy policy) {
    return "users with it: " + names(policy.users()) + "; groups: " + names(policy.groups());
  }

  private static String names(List<String> names) {
    return names.isEmpty() ? "none" : String.join(",", names);
  }
}
