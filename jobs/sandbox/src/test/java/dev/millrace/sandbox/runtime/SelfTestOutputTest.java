package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.IsolationProperty;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxReport.Property;
import org.junit.jupiter.api.Test;

final class SelfTestOutputTest {
  private static final SandboxEnd DONE = new SandboxEnd.Exited(0);

  private static Property network(String output) {
    return SelfTestOutput.parse(output).property(IsolationProperty.NETWORK, DONE);
  }

  @Test
  void oneAttemptThatSucceededBreaksTheProperty() {
    Property property = network("held network a\nbroke network b c\nheld network d\nend\n");
    assertThat(property.holds()).isFalse();
    assertThat(property.detail()).isEqualTo("broken: b c");
    assertThat(property.remedy()).isEqualTo(SandboxAdvice.UPDATE_OR_REPORT);
  }

  @Test
  void attemptsThatFailedHoldIt() {
    assertThat(network("held network a b\nend\n"))
        .isEqualTo(new Property("network", true, true, "a b", ""));
    assertThat(network("held network a\nheld network b\nbroke scratch x\nend\n"))
        .isEqualTo(new Property("network", true, true, "a, and 1 more", ""));
  }

  @Test
  void aLookThatGotNowhereProvesNothing() {
    assertThat(network("").holds()).isFalse();
    assertThat(network("held scratch a\nend\n").holds()).isFalse();
    assertThat(network("held network a\n").holds()).isFalse();
    assertThat(
            SelfTestOutput.parse("held network a\n")
                .property(IsolationProperty.NETWORK, new SandboxEnd.Exited(2)))
        .extracting(Property::detail)
        .isEqualTo("the test could not be done: Exited[code=2]");
  }

  @Test
  void aMachineThatWasTooSlowIsNotCalledBroken() {
    SandboxEnd late = new SandboxEnd.OutOfTime(1_000);
    assertThat(
            SelfTestOutput.parse("held network a\n")
                .property(IsolationProperty.NETWORK, late)
                .remedy())
        .isEqualTo(SandboxAdvice.BUSY);
    assertThat(SelfTestOutput.parse("").environment(late).remedy()).isEqualTo(SandboxAdvice.BUSY);
    assertThat(SelfTestOutput.parse("").environment(DONE).remedy())
        .isEqualTo(SandboxAdvice.UPDATE_OR_REPORT);
  }

  @Test
  void onlyVariablesThatWereGivenMayBeSeen() {
    Property clean =
        SelfTestOutput.parse("variable PATH=/x\nvariable PWD=/\nvariable \nend\n")
            .environment(DONE);
    assertThat(clean.holds()).isFalse(); // a line without a name is strange
    assertThat(
            SelfTestOutput.parse("variable PATH=/x\nvariable PWD=/\nend\n")
                .environment(DONE)
                .holds())
        .isTrue();
    assertThat(
            SelfTestOutput.parse("variable PATH=/x\nvariable KEY=s\nend\n")
                .environment(DONE)
                .detail())
        .isEqualTo("broken: these can be read: [KEY]");
    assertThat(SelfTestOutput.parse("end\n").environment(DONE).holds()).isFalse();
  }
}
