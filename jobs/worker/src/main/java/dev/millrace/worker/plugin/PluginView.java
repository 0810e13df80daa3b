package dev.millrace.worker.plugin;

import dev.millrace.plugin.Instruction;

/// The parent class loader of plug-ins. Besides the JDK, it exposes only the plug-in interface and
/// the logging API, so plug-ins can use different library versions than Millrace does.
final class PluginView extends ClassLoader {
  private final ClassLoader millrace = PluginView.class.getClassLoader();

  PluginView() {
    super("what plug-ins see", getPlatformClassLoader());
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (name.startsWith(Instruction.class.getPackageName() + ".")
        || name.startsWith("org.slf4j.")) {
      return millrace.loadClass(name);
    }
    throw new ClassNotFoundException(name);
  }
}
