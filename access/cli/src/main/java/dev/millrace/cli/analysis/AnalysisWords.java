package dev.millrace.cli.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.analysis.run.StoredSource;
import dev.millrace.analysis.run.Templates;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Doubt;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.TemplateJson;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.local.LocalErrors;
import dev.millrace.model.ListRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The arguments that `analyse` and `templates` share: recordings, a template, and answers.
final class AnalysisWords {
  private AnalysisWords() {}

  static Syntax defineTemplate(Syntax syntax) {
    return syntax
        .value(
            "NAME|FILE",
            "The template (default: standard). What it leaves out is found in each file",
            "-t",
            "--template")
        .values(
            "SETTING=VALUE", "Settle a doubt, or change one setting of the template", "--answer");
  }

  /// The template of the options.
  static Template template(Arguments arguments, Session session) {
    return answered(
        arguments
            .value("--template")
            .map(word ->
                isFile(word, session)
                    ? read(word, session)
                    : new Templates(session.millrace()).get(word))
            .orElse(BuiltIn.STANDARD),
        arguments);
  }

  private static boolean isFile(String word, Session session) {
    return word.contains("/") || word.endsWith(".json") || Files.isRegularFile(session.path(word));
  }

  private static Template answered(Template given, Arguments arguments) {
    Template template = given;
    for (String answer : arguments.values("--answer")) {
      String[] parts = answer.split("=", 2);
      if (parts.length < 2) {
        throw new UsageException(
            "--answer '" + Text.printable(answer) + "': it has no '=': write SETTING=VALUE");
      }
      template = template.answer(parts[0], parts[1]);
    }
    return template;
  }

  /// Reads a template from a local or stored file, or for `-` from standard input.
  static Template read(String word, Session session) {
    int most = TemplateJson.MOST_BYTES + 1;
    try {
      byte[] json =
          word.equals("-")
              ? session.terminal().in().readNBytes(most)
              : source(word, session).bytes(0, most);
      return TemplateJson.parse(new String(json, UTF_8));
    } catch (IOException e) {
      throw LocalErrors.reading(Path.of("-"), e);
    }
  }

  private static Source source(String word, Session session) {
    return word.startsWith(ObjectName.SCHEME)
        ? StoredSource.of(session.millrace().files(), ObjectName.parse(word).ref(Optional.empty()))
        : LocalSource.of(session.path(word));
  }

  /// The recordings that files and folders have. At least one.
  static List<Recordings.Found> recordings(List<String> words, Session session) {
    var recordings = new Recordings();
    for (String word : words) {
      if (word.startsWith(ObjectName.SCHEME)) {
        addStored(recordings, ObjectName.parse(word), session);
      } else {
        addLocal(recordings, session.path(word).toAbsolutePath().normalize());
      }
    }
    List<Recordings.Found> found = recordings.found();
    if (found.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_FILE,
          Text.printable(String.join(" ", words))
              + ": no recordings: give files of the types csv, tsv, txt, xlsx, hea or edf");
    }
    return found;
  }

  private static void addStored(Recordings recordings, ObjectName name, Session session) {
    var files = session.millrace().files();
    if (name.folder()) {
      recordings.addFolder(files, name.bucket(), name.path());
    } else if (files
        .list(ListRequest.all(name.bucket(), name.path() + "/").limitedTo(1))
        .entries()
        .isEmpty()) {
      recordings.add(StoredSource.of(files, name.ref(Optional.empty())), name.lastName());
    } else {
      recordings.addFolder(files, name.bucket(), name.path() + "/");
    }
  }

  private static void addLocal(Recordings recordings, Path path) {
    if (!Files.isDirectory(path)) {
      add(recordings, path, String.valueOf(path.getFileName()));
      return;
    }
    try {
      Path folder = path.toRealPath();
      try (Stream<Path> all = Files.walk(folder)) {
        List<String> paths =
            all.filter(Files::isRegularFile)
                .map(file -> folder.relativize(file).toString())
                .toList();
        Recordings.mainFiles(paths).forEach(main -> add(recordings, folder.resolve(main), main));
      }
    } catch (IOException e) {
      throw LocalErrors.reading(path, e);
    } catch (UncheckedIOException e) {
      throw LocalErrors.reading(path, Objects.requireNonNull(e.getCause()));
    }
  }

  private static void add(Recordings recordings, Path path, String name) {
    LocalSource file = LocalSource.of(path);
    recordings.add(path.toString(), name, new Recording(file, file::sibling));
  }

  /// Reports the doubts of a recording.
  static void report(Recordings.Found recording, List<Doubt> doubts, Session session) {
    for (Doubt doubt : doubts) {
      session.report(
          new MillraceException(
              ErrorCode.BAD_INPUT, recording.files().getFirst().name() + ": " + doubt.message()));
    }
  }
}
