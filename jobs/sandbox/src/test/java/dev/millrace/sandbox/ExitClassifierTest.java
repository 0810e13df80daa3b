package dev.millrace.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.ExitClassifier.Cause;
import dev.millrace.sandbox.ExitClassifier.Observation;
import org.junit.jupiter.api.Test;

final class ExitClassifierTest {
  private static final SandboxLimits LIMITS = Sandboxes.LIMITS;

  private static SandboxEnd end(int status, boolean ran, Cause cause, boolean oom, String said) {
    return ExitClassifier.classify(new Observation(status, ran, cause, oom, said), LIMITS);
  }

  @Test
  void aProgramThatRanEndsByItself() {
    assertThat(end(0, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(end(97, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(97));
    assertThat(end(128, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(128));
    assertThat(end(129, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(1));
    assertThat(end(192, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(64));
    assertThat(end(193, true, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(193));
  }

  @Test
  void whatTheSandboxDidGoesBeforeWhatTheProgramDid() {
    assertThat(end(0, true, Cause.OUT_OF_TIME, true, ""))
        .isEqualTo(new SandboxEnd.OutOfTime(LIMITS.timeMillis()));
    assertThat(end(0, true, Cause.NONE, true, ""))
        .isEqualTo(new SandboxEnd.OutOfMemory(LIMITS.memoryBytes()));
    assertThat(end(137, false, Cause.OUT_OF_MEMORY, false, ""))
        .isEqualTo(new SandboxEnd.OutOfMemory(LIMITS.memoryBytes()));
    assertThat(end(137, false, Cause.KILLED, false, "")).isEqualTo(new SandboxEnd.Signalled(9));
    assertThat(end(137, false, Cause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(9));
  }

  @Test
  void aProgramThatNeverRanSaysWhy() {
    assertThat(end(97, false, Cause.NONE, false, "sh: 7: cannot create x\nmore\n"))
        .isEqualTo(new SandboxEnd.Refused("sh: 7: cannot create x"));
    assertThat(end(1, false, Cause.NONE, false, ""))
        .isEqualTo(new SandboxEnd.Refused("it ended without a message"));
  }
}
