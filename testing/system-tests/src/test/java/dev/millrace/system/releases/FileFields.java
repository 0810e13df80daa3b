package dev.millrace.system.releases;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Totals;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the fields of the JSON files that analyses read and write from the records of a build.
final class FileFields {
  private static final Map<String, Class<?>> FILES =
      new TreeMap<>(
          Map.of(
              "report.json of a recording", Report.class,
              "report.json of all recordings", Totals.class,
              "of a template", Template.class));

  private FileFields() {}

  static void addTo(Offer offer, Path launcher) throws IOException, ClassNotFoundException {
    List<URL> jars = new ArrayList<>();
    for (Path jar : BuildClasses.jars(launcher)) {
      jars.add(jar.toUri().toURL());
    }
    try (var build =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (Map.Entry<String, Class<?>> file : FILES.entrySet()) {
        JsonFields.declared(build.loadClass(file.getValue().getName()))
            .forEach(path -> offer.add("file " + file.getKey(), path));
      }
    }
  }
}
