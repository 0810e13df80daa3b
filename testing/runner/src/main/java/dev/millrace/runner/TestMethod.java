package dev.millrace.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// A test method that JUnit has found.
///
/// @param module the folder of its module, from the root of the repository
/// @param className the qualified name of the top-level class that runs it
/// @param id JUnit's unique id
/// @param tags its own tags and those of its class
record TestMethod(String module, String className, String name, String id, Set<String> tags) {
  /// Finds the tests of compiled modules, which must be on the class path.
  static List<TestMethod> discover(Path root, List<String> modules) throws IOException {
    Launcher launcher = LauncherFactory.create();
    List<TestMethod> found = new ArrayList<>();
    for (String module : modules) {
      TestPlan plan =
          launcher.discover(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(
                      DiscoverySelectors.selectClassesByName(classNames(root.resolve(module))))
                  .configurationParameter(
                      "junit.platform.discovery.issue.severity.critical", "WARNING")
                  .configurationParameter(
                      "junit.platform.discovery.issue.failure.phase", "discovery")
                  .build());
      for (TestIdentifier engine : plan.getRoots()) {
        for (TestIdentifier test : plan.getDescendants(engine)) {
          if (test.getSource().orElse(null) instanceof MethodSource source) {
            String className = source.getClassName().replaceFirst("\\$.*", "");
            Set<String> tags =
                test.getTags().stream().map(TestTag::getName).collect(Collectors.toSet());
            found.add(
                new TestMethod(
                    module, className, source.getMethodName(), test.getUniqueId(), tags));
          }
        }
      }
    }
    return found;
  }

  /// A scan of the class path would silently pass over a class that can't be loaded.
  private static List<String> classNames(Path module) throws IOException {
    Path sources = module.resolve("src/test/java");
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .map(file -> sources.relativize(file).toString())
          .filter(name -> name.endsWith("Test.java"))
          .map(name -> name.replace(".java", "").replace('/', '.'))
          .toList();
    }
  }

  /// Whether the test has a tag. `quick` is implied when it has no other tier and no needs.
  boolean has(String tag) {
    return tag.equals("quick")
        ? tags.stream().noneMatch(own -> own.matches("slow|full|release|data|needs:.*"))
        : tags.contains(tag);
  }

  String simpleClassName() {
    return className.substring(className.lastIndexOf('.') + 1);
  }
}
