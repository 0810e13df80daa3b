package dev.millrace.sandbox;

import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SandboxLevel;
import java.util.ArrayList;
import java.util.List;

/// The result of the sandbox's self-test: which isolation properties hold on this machine. Most are
/// tested by an attempt to break them. If the test couldn't start, the properties are listed as not
/// tested.
///
/// @param level the best level for which the machine has the facilities, which is the one tested
public record SandboxReport(SandboxLevel level, List<Property> properties) {
  /// Creates a report on the full level.
  public SandboxReport(List<Property> properties) {
    this(SandboxLevel.FULL, properties);
  }

  public SandboxReport {
    properties = List.copyOf(properties);
    Check.that(!properties.isEmpty(), "a report without properties");
  }

  /// The test result for one isolation property, which is something that programs must not be able
  /// to do.
  ///
  /// @param name a few words, the same on every machine
  /// @param needed whether programs are refused when the property doesn't hold. False for
  ///   properties that concern only speed or fairness, and for missing facilities, such as
  ///   bubblewrap or Landlock, that only lower the level
  /// @param detail what was tried and what happened, on one line
  /// @param remedy what to do when the property doesn't hold, possibly on several lines; empty when
  ///   it holds
  public record Property(String name, boolean holds, boolean needed, String detail, String remedy) {
    public static Property held(String name, String detail) {
      return new Property(name, true, true, detail, "");
    }

    public static Property missing(String name, String detail, String remedy) {
      return new Property(name, false, true, detail, remedy);
    }

    /// A missing property that does not prevent programs from running.
    public static Property missingOptional(String name, String detail, String remedy) {
      return new Property(name, false, false, detail, remedy);
    }
  }

  /// The report of a test that could not continue after `missing`. The `passed` properties hold,
  /// and the rest was not tested.
  public static SandboxReport stoppedAt(List<Property> passed, Property missing) {
    List<Property> all = new ArrayList<>(passed);
    all.add(missing);
    for (IsolationProperty isolationProperty : IsolationProperty.values()) {
      if (all.stream().noneMatch(property -> property.name().equals(isolationProperty.title()))) {
        all.add(
            Property.missing(
                isolationProperty.title(),
                "not tested",
                "see '" + missing.name() + "', then test again"));
      }
    }
    return new SandboxReport(all);
  }

  /// Whether the self-test passed: every property that the level requires holds. The caller decides
  /// who may use that level.
  public boolean complete() {
    return properties.stream().noneMatch(SandboxReport::blocksPrograms);
  }

  /// Checks that this level can run container images, which need a mount namespace.
  ///
  /// @param what the image's name in the message
  /// @throws MillraceException SANDBOX_INCOMPLETE
  public void requireImageSupport(String what) {
    if (!level.hasNamespaces()) {
      throw new MillraceException(
          ErrorCode.SANDBOX_INCOMPLETE,
          "%s: container images need bubblewrap, and this worker's sandbox level is '%s': see 'millrace doctor' for how to enable it, or use a conda environment"
              .formatted(what, level.label()));
    }
  }

  public boolean holds(IsolationProperty isolationProperty) {
    return properties.stream()
        .anyMatch(
            property -> property.holds() && property.name().equals(isolationProperty.title()));
  }

  private static boolean blocksPrograms(Property property) {
    return !property.holds() && property.needed();
  }

  /// Returns the resources whose limits this machine can't enforce, one word each. The only one
  /// that can be listed is `processors`, for CPU time.
  public List<String> unenforcedLimits() {
    boolean processors =
        properties.stream()
            .anyMatch(property ->
                property.name().equals(IsolationProperty.PROCESSOR_LIMIT.title())
                    && !property.holds());
    return processors ? List.of("processors") : List.of();
  }

  /// Explains in one line why programs are refused: the first needed property that doesn't hold,
  /// and its remedy. Call this only on an incomplete report.
  public String refusal() {
    Property missing =
        properties.stream()
            .filter(SandboxReport::blocksPrograms)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("bug: nothing is refused"));
    String remedy =
        missing.remedy().lines().map(String::strip).reduce((a, b) -> a + " " + b).orElse("");
    return "sandbox, %s: %s: %s (see 'millrace doctor' for details)"
        .formatted(missing.name(), missing.detail(), remedy);
  }
}
