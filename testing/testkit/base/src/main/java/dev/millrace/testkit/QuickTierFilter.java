package dev.millrace.testkit;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Leaves tests with a `needs:` tag out of Maven's quick tier, so that it is the same on every
/// machine. The POM can't do that, because tag expressions have no wildcards.
public final class QuickTierFilter implements PostDiscoveryFilter {
  @Override
  public FilterResult apply(TestDescriptor test) {
    // IDEs copy the POM's JVM options, so the tier alone doesn't show that Maven runs the tests.
    boolean quick =
        "quick".equals(System.getProperty("millrace.tier"))
            && System.getProperty("surefire.test.class.path") != null;
    return FilterResult.includedIf(
        !quick
            || test.getTags().stream()
                .noneMatch(tag -> tag.getName().startsWith(NeedsCondition.PREFIX)));
  }
}
