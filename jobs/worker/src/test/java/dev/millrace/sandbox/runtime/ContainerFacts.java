package dev.millrace.sandbox.runtime;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.os.MachineFacts;
import dev.millrace.sandbox.os.SystemFacts;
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
  public boolean runsAsRoot() {
    return real.runsAsRoot();
  }

  @Override
  public int userId() {
    return real.userId();
  }

  @Override
  public long processId() {
    return real.processId();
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
  public String cgroupMembership() {
    return real.cgroupMembership();
  }

  @Override
  public String cgroupMembership(long process) {
    return real.cgroupMembership(process);
  }

  @Override
  public Optional<String> kernelSetting(String name) {
    return real.kernelSetting(name);
  }

  @Override
  public int maxLandlockAbi() {
    return 1;
  }

  @Override
  public boolean usesSystemd() {
    return false;
  }

  @Override
  public List<Path> publicFolders() {
    return List.of(folder.resolve("public"));
  }
}
