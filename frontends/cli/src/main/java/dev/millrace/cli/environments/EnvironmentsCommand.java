package dev.millrace.cli.environments;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Digests;
import dev.millrace.base.EncryptedTempFile;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.FolderTree;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.files.Uploads;
import dev.millrace.cli.local.LocalErrors;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Progress;
import dev.millrace.cli.show.Table;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores, lists and removes the environments in which commands run.
public final class EnvironmentsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.actions("ls [BUCKET/PREFIX/]", "add NAME SOURCE", "rm NAME");
    syntax
        .actionWords(
            "SOURCE is a conda environment folder, a venv folder, a conda-pack archive, or an environment.yml to build with micromamba. An environment with a plain NAME is private to you. To share it, use BUCKET/KEY as the name: anyone who can read that file can then use it")
        .example("millrace environments add lab environment.yml")
        .example("millrace environments add lab/envs/bio ~/miniforge3/envs/bio")
        .example("millrace environments ls");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "add" -> add(arguments.word(1), arguments.word(2), session);
      case "rm" -> remove(arguments.word(1), session);
      default -> list(arguments.optionalWord(1), session);
    }
  }

  private static void add(String word, String source, Session session) {
    ObjectRef name = EnvironmentNames.of(word, session);
    Path path = session.path(source);
    Optional<ObjectInfo> before = current(word, name, session);
    ObjectInfo stored;
    try (var archive = EncryptedTempFile.create(EncryptedTempFile.systemFolder())) {
      MessageDigest md5 = Digests.md5();
      write(source, path, new DigestOutputStream(archive.output(), md5), session);
      String etag = Text.hex(md5.digest());
      stored =
          before
              .filter(it -> it.etag().equals(etag) && !session.files().isLost(it.ref()))
              .orElseGet(() -> store(archive, name, session));
    } catch (IOException e) {
      throw LocalErrors.reading(path, e);
    }
    boolean changed = !before.equals(Optional.of(stored));
    Map<String, @Nullable Object> fields = JsonViews.version(stored);
    fields.put("changed", changed);
    session.answer(
        fields,
        "environment %1$s is %2$s, %3$s: use it with 'millrace run --environment %1$s'"
            .formatted(
                Printable.of(word),
                changed ? "stored" : "unchanged",
                ByteUnits.format(stored.sizeBytes())));
  }

  /// Asks before the long work, so that a wrong name costs no time.
  private static Optional<ObjectInfo> current(String word, ObjectRef name, Session session) {
    try {
      return Optional.of(session.files().stat(name));
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.NO_SUCH_KEY) {
        return Optional.empty();
      }
      throw e.code() != ErrorCode.NO_SUCH_BUCKET || word.contains("/")
          ? e
          : new MillraceException(
              e.code(),
              "environment '%s': your account has no bucket of its own: use BUCKET/KEY in place of the name"
                  .formatted(word),
              e);
    }
  }

  private static void write(String source, Path path, OutputStream archive, Session session)
      throws IOException {
    if (Files.isDirectory(path)) {
      new EnvironmentPacker(source, path, session).pack(archive);
    } else if (!source.matches("(?is).*\\.ya?ml")) {
      EnvironmentCheck.archive(source, path, session.stop());
      Files.copy(path, archive);
    } else {
      Path file = path.toRealPath();
      // A sandbox has this path too, in the working folder of the command. So it is a hidden one.
      // house: micromamba writes packages there, and no stored bytes
      Path work = Files.createTempDirectory(EncryptedTempFile.systemFolder(), ".millrace-");
      try {
        Micromamba.create(file, work.resolve("env"), session);
        new EnvironmentPacker(source, work.resolve("env"), session).pack(archive);
      } finally {
        FolderTree.remove(work);
      }
    }
  }

  private static ObjectInfo store(EncryptedTempFile archive, ObjectRef name, Session session) {
    try (Progress progress = session.progress("store", false)) {
      return new Uploads(session, false)
          .stream(
              archive.input(),
              name.bucket(),
              name.key(),
              bytes -> progress.at(bytes, archive.sizeBytes(), ""));
    }
  }

  private static void remove(String word, Session session) {
    ObjectRef name = EnvironmentNames.existing(word, session);
    var files = session.files();
    if (name.bucket().system()) { // No rule of a bucket would ever end its earlier versions.
      for (VersionInfo version : files.versions(name.bucket(), name.key()).reversed()) {
        files.destroy(new ObjectRef(name.bucket(), name.key(), Optional.of(version.id())));
      }
    } else {
      var _ = files.delete(name.bucket(), name.key());
    }
    session.answer(
        Map.of("bucket", name.bucket().value(), "key", name.key().value()),
        "environment " + Printable.of(word) + " is removed");
  }

  private static void list(Optional<String> word, Session session) {
    ObjectName folder =
        word.map(ObjectName::parse).orElseGet(() -> EnvironmentNames.ownFolder(session));
    Map<String, Listed> byName = new LinkedHashMap<>();
    StoredListing.all(session.files(), folder.bucket(), folder.path())
        .forEachRemaining(item -> {
          String name = item.name().substring(folder.path().length());
          if (!item.name().endsWith("/")) {
            byName.put(
                word.isEmpty() && !name.contains("/") ? name : folder.bucket() + "/" + item.name(),
                item.listed().orElseThrow());
          }
        });
    session.list(
        byName.entrySet().stream(),
        it -> {
          Map<String, @Nullable Object> fields = JsonViews.listed(it.getValue());
          fields.put("bucket", folder.bucket().value());
          fields.put("name", it.getKey());
          return fields;
        },
        new Table("NAME", ">SIZE", "STORED", "VERSION"),
        it ->
            List.of(
                it.getKey(),
                ByteUnits.format(it.getValue().sizeBytes()),
                session.time(it.getValue().createdMillis()),
                it.getValue().version()));
  }
}
