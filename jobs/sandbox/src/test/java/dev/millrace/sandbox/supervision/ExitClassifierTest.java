package dev.millrace.sandbox.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.cgroup.StopCause;
import dev.millrace.sandbox.runtime.Sandboxes;
import dev.millrace.sandbox.supervision.ExitClassifier.Observation;
import org.junit.jupiter.api.Test;

final class ExitClassifierTest {
  private static final SandboxLimits LIMITS = Sandboxes.LIMITS;

  private static SandboxEnd end(
      int status, boolean ran, StopCause cause, boolean oom, String said) {
    return ExitClassifier.classify(new Observation(status, ran, cause, oom, said), LIMITS);
  }

  @Test
  void aProgramThatRanEndsByItself() {
    assertThat(end(0, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(end(97, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(97));
    assertThat(end(128, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(128));
    assertThat(end(129, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(1));
    assertThat(end(192, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(64));
    assertThat(end(193, true, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Exited(193));
  }

  @Test
  void whatTheSandboxDidGoesBeforeWhatTheProgramDid() {
    assertThat(end(0, true, StopCause.OUT_OF_TIME, true, ""))
        .isEqualTo(new SandboxEnd.OutOfTime(LIMITS.timeMillis()));
    assertThat(end(0, true, StopCause.NONE, true, ""))
        .isEqualTo(new SandboxEnd.OutOfMemory(LIMITS.memoryBytes()));
    assertThat(end(137, false, StopCause.OUT_OF_MEMORY, false, ""))
        .isEqualTo(new SandboxEnd.OutOfMemory(LIMITS.memoryBytes()));
    assertThat(end(137, false, StopCause.KILLED, false, "")).isEqualTo(new SandboxEnd.Signalled(9));
    assertThat(end(137, false, StopCause.NONE, false, "")).isEqualTo(new SandboxEnd.Signalled(9));
  }

  @Test
  void aProgramThatNeverRanSaysWhy() {
    assertThat(end(97, false, StopCause.NONE, false, "sh: 7: cannot create x\nmore\n"))
        .isEqualTo(new SandboxEnd.Refused("sh: 7: cannot create x"));
    assertThat(end(1, false, StopCause.NONE, false, ""))
        .isEqualTo(new SandboxEnd.Refused("it ended without a message"));
  }
}
