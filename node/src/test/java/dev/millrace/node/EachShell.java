package dev.millrace.node;

import dev.millrace.base.Bytes;
import dev.millrace.client.Explanation;
import dev.millrace.client.access.Right;
import dev.millrace.client.api.BearerToken;
import dev.millrace.model.JobId;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node, and the command line of a user who may read and write in `lab`, and delete in `lab/own`.
final class EachShell implements AutoCloseable {
  final Path folder;
  final Lab lab;

  EachShell(Path folder) throws IOException {
    this.folder = folder;
    this.lab = new Lab(folder.resolve("node"));
    lab.user("anna");
    lab.grant("anna", "", Right.READ, Right.WRITE);
    lab.grant("anna", "own", Right.READ, Right.WRITE, Right.DELETE);
    Path home = Files.createDirectories(folder.resolve("home"));
    Files.writeString(home.resolve("gateways"), lab.address() + "\n");
    BearerToken.of(Bytes.copyOf(HexFormat.of().parseHex(lab.token("anna"))))
        .write(home.resolve("token"));
  }

  /// @param line in which `~` stands for `mr://lab/own/`
  String run(int status, String line, String... more) {
    return HomeCommands.run(folder, line.replace("~", "mr://lab/own/"), status, more);
  }

  /// @param name of a local file, or after `~` of a stored one
  void write(String name, String text) throws IOException {
    if (name.startsWith("~")) {
      Lab.put(lab.node(), "lab/own/" + name.substring(1), text);
    } else {
      Files.createDirectories(folder.resolve(name).resolveSibling(""));
      Files.writeString(folder.resolve(name), text);
    }
  }

  void delete(String name) throws IOException {
    if (name.startsWith("~")) {
      run(0, "rm " + name);
    } else {
      Files.delete(folder.resolve(name));
    }
  }

  /// The texts of the files in a local or stored folder, by their paths.
  Map<String, String> read(String name) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    if (name.startsWith("~")) {
      String prefix = "own/" + name.substring(1);
      for (Listed file : lab.node().files().list(ListRequest.all(Lab.LAB, prefix)).entries()) {
        texts.put(
            file.key().value().substring(prefix.length()), Lab.get(lab.node(), file.in(Lab.LAB)));
      }
      return texts;
    }
    Path root = Files.createDirectories(folder.resolve(name));
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        texts.put(root.relativize(file).toString(), Files.readString(file));
      }
    }
    return texts;
  }

  JobId lastJob() {
    return lab.node().jobs().list().getFirst().job().id();
  }

  /// The labels of the inputs of the last job.
  List<String> computed() {
    return lab.node().jobs().explain(lastJob(), 100).inputs().stream()
        .map(Explanation.Input::label)
        .toList();
  }

  @Override
  public void close() {
    lab.close();
  }
}
