package dev.millrace.worker.plugin;

import dev.millrace.program.Instruction;
import dev.millrace.program.Instructions;
import dev.millrace.program.SkippedPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads a node's plug-ins, which are jars that add *instructions* (programs). Every jar in one
/// folder is loaded, in name order. Each gets its own class loader, which exposes only the JDK, the
/// plug-in interface and the logging API. An unusable jar is skipped entirely, with one line in the
/// log, and the others are still loaded.
///
/// Plug-ins run in the node's process without isolation, so that they can read at the speed of the
/// volume. Code that needs a sandbox can run as a shell command instead.
public final class Plugins implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);

  /// The value in `owners` for a built-in instruction.
  private static final String BUILT_IN_OWNER = "one that comes with Millrace";

  /// The names of built-in instructions that were added after release 0.2. An existing plug-in may
  /// already use one of them, and then overrides the built-in instruction.
  private static final Set<String> OVERRIDABLE_NAMES = Set.of("archive", "sql");

  /// The maximum number of jars that are loaded. Any others are skipped.
  static final int MAX_JARS = 64;

  private final List<PluginJar> jars = new ArrayList<>();
  private final Map<String, Instruction> byName = new HashMap<>();

  /// The instruction names that are taken. Each value says where that instruction comes from, as a
  /// phrase that completes the error "its instruction 'x' has the name of …".
  private final Map<String, String> owners = new HashMap<>();

  /// For each instruction of a plug-in, the digest of its jar.
  private final Map<String, String> jarDigestsByInstruction = new TreeMap<>();

  private final List<SkippedPlugin> skipped = new ArrayList<>();

  private Plugins() {}

  /// Loads the plug-ins in `folder`, which doesn't have to exist.
  ///
  /// @param builtIn the built-in instructions, whose names plug-ins can't use, except for the
  ///   `OVERRIDABLE_NAMES`
  public static Plugins load(Path folder, Instructions builtIn) {
    return load(folder, builtIn, Plugin.Timeouts.DEFAULT);
  }

  static Plugins load(Path folder, Instructions builtIn, Plugin.Timeouts timeouts) {
    Plugins plugins = new Plugins();
    for (Instruction instruction : builtIn.all()) {
      plugins.byName.put(instruction.info().name(), instruction);
      plugins.owners.put(instruction.info().name(), BUILT_IN_OWNER);
    }
    plugins.owners.keySet().removeAll(OVERRIDABLE_NAMES);
    List<Path> files = plugins.list(folder);
    for (int i = 0; i < files.size(); i++) {
      plugins.add(files.get(i), i < MAX_JARS, timeouts);
    }
    return plugins;
  }

  private List<Path> list(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(file -> PluginJar.name(file).endsWith(".jar"))
          .filter(file -> !PluginJar.name(file).startsWith("."))
          .sorted((a, b) -> PluginJar.name(a).compareTo(PluginJar.name(b)))
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      leaveOut(
          PluginJar.name(folder),
          Set.of(),
          "folder %s: can't be read (%s): make it a folder that this user may read"
              .formatted(folder, e));
      return List.of();
    }
  }

  private void add(Path file, boolean withinJarLimit, Plugin.Timeouts timeouts) {
    String name = PluginJar.name(file);
    try {
      if (!withinJarLimit) {
        throw new PluginJar.Unusable(
            "the limit of "
                + MAX_JARS
                + " plug-ins has been reached: remove any that you don't need",
            /* cause= */ null,
            /* names= */ Set.of());
      }
      PluginJar jar = PluginJar.open(file, timeouts);
      jars.add(jar); // closed with the others, even when it is left out
      addAll(jar, jar.load());
    } catch (PluginJar.Unusable e) {
      leaveOut(name, e.names(), "plug-in " + name + ": " + e.getMessage());
    }
  }

  /// Registers all of a jar's instructions, or none of them if any name is taken.
  private void addAll(PluginJar jar, List<GuardedInstruction> instructions)
      throws PluginJar.Unusable {
    for (GuardedInstruction instruction : instructions) {
      String owner = owners.get(instruction.info().name());
      if (owner != null) {
        throw new PluginJar.Unusable(
            "its instruction '%s' has the name of %s%s"
                .formatted(
                    instruction.info().name(),
                    owner,
                    owner.equals(BUILT_IN_OWNER) ? ": rename it" : ": remove one of the two"),
            /* cause= */ null,
            /* names= */ Set.of());
      }
    }
    for (GuardedInstruction instruction : instructions) {
      String name = instruction.info().name();
      // After the check above, only one of the `OVERRIDABLE_NAMES` can be replaced.
      if (byName.put(name, instruction) != null) {
        LOG.warn(
            "event=instruction-replaced plugin={} instruction={} remedy=\"rename it to use Millrace's own\"",
            jar.name(),
            name);
      }
      owners.put(name, "one of plug-in " + jar.name());
      jarDigestsByInstruction.put(name, HexFormat.of().toHexDigits(jar.version()));
    }
    LOG.info(
        "event=plugin-loaded plugin={} instructions={}",
        jar.name(),
        instructions.stream().map(instruction -> instruction.info().name()).toList());
  }

  /// Records that a plug-in is skipped.
  ///
  /// @param names the names of its instructions, as far as they are known
  private void leaveOut(String plugin, Set<String> names, String why) {
    LOG.warn("event=plugin-left-out plugin={} reason=\"{}\"", plugin, why);
    skipped.add(new SkippedPlugin(plugin, names, why));
  }

  /// Millrace's own instructions and those of the plug-ins.
  public Instructions instructions() {
    return new Instructions(byName.values(), skipped);
  }

  /// Returns, for each instruction of these plug-ins, a digest of its jar.
  public Map<String, String> jarDigests() {
    return new TreeMap<>(jarDigestsByInstruction);
  }

  /// Closes the jars. Their instructions must not be called afterwards.
  @Override
  public void close() {
    for (PluginJar jar : jars) {
      try {
        jar.close();
      } catch (IOException e) {
        LOG.warn("event=plugin-close-failed plugin={}", jar.name(), e);
      }
    }
  }
}
