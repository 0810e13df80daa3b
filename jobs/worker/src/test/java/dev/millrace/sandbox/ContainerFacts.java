package dev.millrace.sandbox;

import dev.millrace.base.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// This machine without bubblewrap and cgroups, and with the first version of Landlock.
public final class ContainerFacts implements MachineFacts {
  private final MachineFacts real = new SystemFacts();
  private final Path folder;

  private ContainerFacts(Path folder) {
    this.folder = folder;
  }

  /// Creates a restricted sandbox.
  ///
  /// @param folder gets all files of the sandbox. Every user must be able to enter it
  public static BubblewrapSandbox sandbox(Path folder) {
    return new BubblewrapSandbox(
        folder.resolve("sandbox"),
        Clock.system(),
        new ContainerFacts(folder),
        UnaryOperator.identity(),
        SharedFolders.NONE,
        DiskScratch.NONE);
  }

  @Override
  public String architecture() {
    return real.architecture();
  }

  @Override
  public boolean root() {
    return real.root();
  }

  @Override
  public int user() {
    return real.user();
  }

  @Override
  public long process() {
    return real.process();
  }

  @Override
  public Optional<Path> tool(String name) {
    return name.equals("bwrap") ? Optional.empty() : real.tool(name);
  }

  @Override
  public Map<String, String> environment() {
    return real.environment();
  }

  @Override
  public String mounts() {
    return "";
  }

  @Override
  public String groups() {
    return real.groups();
  }

  @Override
  public String groups(long process) {
    return real.groups(process);
  }

  @Override
  public Optional<String> setting(String name) {
    return real.setting(name);
  }

  @Override
  public int maxLandlockAbi() {
    return 1;
  }

  @Override
  public boolean systemd() {
    return false;
  }

  @Override
  public List<Path> publicFolders() {
    return List.of(folder.resolve("public"));
  }
}
