package dev.millrace.sandbox.os;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The facts about this machine, some of them replaced.
public final class Facts implements MachineFacts {
  public static final UnaryOperator<List<String>> UNCHANGED = UnaryOperator.identity();

  private final MachineFacts real = new SystemFacts();
  private final Map<String, Optional<Path>> tools = new HashMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private String architecture = real.architecture();
  private String mounts = real.mounts();
  private Optional<String> groups = Optional.empty();
  private boolean systemd = real.usesSystemd();
  private List<Path> publicFolders = real.publicFolders();
  private int user = real.userId();
  private int landlockAbi = real.maxLandlockAbi();
  private final Map<String, String> environment = new HashMap<>(real.environment());

  public Facts without(String tool) {
    tools.put(tool, Optional.empty());
    return this;
  }

  public Facts with(String tool, Path path) {
    tools.put(tool, Optional.of(path));
    return this;
  }

  public Facts kernelSetting(String name, String value) {
    settings.put(name, value);
    return this;
  }

  /// A machine without bubblewrap and cgroups, whose Landlock is at most this version.
  public static Facts container(int landlockAbi) {
    Facts facts = new Facts().without("bwrap").mounts("");
    facts.landlockAbi = landlockAbi;
    return facts;
  }

  @Override
  public int maxLandlockAbi() {
    return landlockAbi;
  }

  public Facts userId(int value) {
    user = value;
    return this;
  }

  /// Sets an environment variable, or unsets it if `value` is null.
  public Facts environment(String name, @Nullable String value) {
    if (value == null) {
      environment.remove(name);
    } else {
      environment.put(name, value);
    }
    return this;
  }

  public Facts architecture(String value) {
    architecture = value;
    return this;
  }

  public Facts mounts(String text) {
    mounts = text;
    return this;
  }

  public Facts cgroupMembership(String text) {
    groups = Optional.of(text);
    return this;
  }

  public Facts usesSystemd(boolean value) {
    systemd = value;
    return this;
  }

  public Facts publicFolders(List<Path> folders) {
    publicFolders = folders;
    return this;
  }

  @Override
  public String architecture() {
    return architecture;
  }

  @Override
  public boolean runsAsRoot() {
    return real.runsAsRoot();
  }

  @Override
  public int userId() {
    return user;
  }

  @Override
  public long processId() {
    return real.processId();
  }

  @Override
  public String cgroupMembership(long process) {
    return groups
        .map(text -> text.replace("PID", Long.toString(process)))
        .orElseGet(() -> real.cgroupMembership(process));
  }

  @Override
  public Optional<Path> tool(String name) {
    return tools.getOrDefault(name, real.tool(name));
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public String mounts() {
    return mounts;
  }

  @Override
  public String cgroupMembership() {
    return groups.orElseGet(real::cgroupMembership);
  }

  @Override
  public Optional<String> kernelSetting(String name) {
    return Optional.ofNullable(settings.get(name)).or(() -> real.kernelSetting(name));
  }

  @Override
  public boolean usesSystemd() {
    return systemd;
  }

  @Override
  public List<Path> publicFolders() {
    return publicFolders;
  }
}
