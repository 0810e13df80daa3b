package dev.millrace.notices;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.toml.TomlMapper;

/// Describes jars by the table `libraries.toml` and by what they contain.
final class Libraries {
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?:.*/)?[^/]*(?:LICEN[CS]E|NOTICE|COPYING)[^/]*(?<!\\.class)");
  private static final Pattern POM = Pattern.compile("META-INF/maven/.*/pom\\.properties");
  private static final String DEPENDENCIES = "META-INF/DEPENDENCIES";
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?m) ([\\w.-]+):([\\w.-]+):(?:jar|bundle):([\\w.-]+)\\s*$");

  private record Artifact(String group, String name, String version) {}

  private final JsonNode table;

  Libraries(Path table) throws IOException {
    this.table = new TomlMapper().readTree(table.toFile());
  }

  /// Describes one jar.
  ///
  /// @throws UnknownLicence when the table lacks the jar, its version, or an artifact inside it
  Component describe(Path jar) throws IOException {
    String file = String.valueOf(jar.getFileName());
    for (JsonNode library : table) {
      for (String coordinates : strings(library.path("jars"))) {
        int colon = coordinates.indexOf(':');
        String name = coordinates.substring(colon + 1);
        if (file.matches(Pattern.quote(name) + "-\\d.*\\.jar")) {
          String version = file.substring(name.length() + 1, file.lastIndexOf('.'));
          String series = library.path("series").asString();
          if (!(version + ".").startsWith(series + ".")) {
            throw new UnknownLicence(file, "only the series " + series + " was examined");
          }
          return describe(
              jar, new Artifact(coordinates.substring(0, colon), name, version), library);
        }
      }
    }
    throw new UnknownLicence(file, "its licence is unknown");
  }

  private static Component describe(Path jar, Artifact artifact, JsonNode library)
      throws IOException {
    Map<String, String> texts = new TreeMap<>();
    List<Artifact> shaded = new ArrayList<>();
    List<Artifact> declared = new ArrayList<>();
    try (var zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName();
        if (LEGAL_FILE.matcher(name).matches()) {
          texts.put("lib/" + jar.getFileName() + "!/" + name, read(zip, entry));
        } else if (POM.matcher(name).matches()) {
          shaded.add(artifact(read(zip, entry)));
        } else if (name.equals(DEPENDENCIES)) {
          DEPENDENCY
              .matcher(read(zip, entry))
              .results()
              .forEach(it -> declared.add(new Artifact(it.group(1), it.group(2), it.group(3))));
        }
      }
    }
    shaded.removeIf(it -> it.name.equals(artifact.name));
    List<Component> parts = new ArrayList<>();
    for (JsonNode part : library.path("contains")) {
      // Only artifacts that Maven built leave their coordinates in the jar that shades them.
      List<Artifact> found = inGroups(shaded, part);
      shaded.removeAll(found);
      found = found.isEmpty() ? inGroups(declared, part) : found;
      found = found.isEmpty() ? List.of(new Artifact("", part.path("name").asString(), "")) : found;
      found.forEach(it -> parts.add(component(it, part, Map.of(), List.of())));
    }
    if (!shaded.isEmpty()) {
      Artifact other = shaded.getFirst();
      throw new UnknownLicence(
          String.valueOf(jar.getFileName()),
          "it contains " + other.group + ":" + other.name + ", whose licence is unknown");
    }
    return component(artifact, library, texts, parts);
  }

  private static List<Artifact> inGroups(List<Artifact> artifacts, JsonNode part) {
    List<String> groups = strings(part.path("groups"));
    return artifacts.stream().filter(it -> groups.contains(it.group)).distinct().toList();
  }

  private static Component component(
      Artifact artifact, JsonNode entry, Map<String, String> texts, List<Component> parts) {
    if (entry.path("licence").asString().isEmpty()) {
      throw new UnknownLicence(artifact.name, "its entry names no licence");
    }
    return new Component(
        artifact.group,
        artifact.name,
        artifact.version,
        entry.path("licence").asString(),
        entry.path("copyright").asString(),
        entry.path("source").asString(),
        texts,
        parts);
  }

  private static Artifact artifact(String pomProperties) throws IOException {
    var pom = new Properties();
    pom.load(new StringReader(pomProperties));
    return new Artifact(
        pom.getProperty("groupId", ""),
        pom.getProperty("artifactId", ""),
        pom.getProperty("version", ""));
  }

  private static String read(ZipFile zip, ZipEntry entry) throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static List<String> strings(JsonNode array) {
    return array.valueStream().map(JsonNode::asString).toList();
  }
}
