package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads the class files of the build that a launcher starts.
final class BuildClasses {
  private BuildClasses() {}

  /// The jars of Millrace's own modules.
  static List<Path> jars(Path launcher) throws IOException {
    try (Stream<Path> files = Files.list(launcher.resolveSibling("node/target/millrace/lib"))) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches("millrace-.*\\.jar"))
          .toList();
    }
  }

  /// The classes of a package and its subpackages, by their internal names.
  ///
  /// @param folder such as `dev/millrace/client`
  static SortedMap<String, ClassModel> under(Path launcher, String folder) throws IOException {
    SortedMap<String, ClassModel> classes = new TreeMap<>();
    for (Path jar : jars(launcher)) {
      try (FileSystem contents = FileSystems.newFileSystem(jar);
          Stream<Path> files = Files.walk(contents.getPath("/"))) {
        for (Path file : files.filter(path -> path.startsWith("/" + folder)).toList()) {
          if (file.toString().endsWith(".class")) {
            ClassModel type = ClassFile.of().parse(file);
            classes.put(type.thisClass().asInternalName(), type);
          }
        }
      }
    }
    assertThat(classes).as("the classes in %s", folder).isNotEmpty();
    return classes;
  }
}
