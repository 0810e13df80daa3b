package dev.millrace.system.house;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The layers of the program, from the lowest to the highest. Each is a folder at the root of the
/// repository, which holds its modules or is one itself. Tests and benchmarks may use all others.
enum Layer {
  PLUGIN,
  CORE,
  STORE,
  JOBS,
  SERVICES,
  FRONTENDS,
  PROCESS,
  NODE,
  TESTING;

  /// The layer in whose folder the POM of a module lies.
  static Optional<Layer> of(String module, Repository repository) {
    return Arrays.stream(values()).filter(layer -> layer.holds(module, repository)).findFirst();
  }

  private boolean holds(String module, Repository repository) {
    Path folder = repository.root().resolve(folder());
    Path own = module.equals(folder()) ? folder : folder.resolve(module);
    return Files.exists(own.resolve("pom.xml"));
  }

  boolean isBelow(Layer other) {
    return compareTo(other) < 0;
  }

  String folder() {
    return name().toLowerCase(Locale.ROOT);
  }
}
