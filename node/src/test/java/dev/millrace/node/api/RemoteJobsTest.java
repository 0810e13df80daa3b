package dev.millrace.node.api;

import dev.millrace.node.fixture.Door;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class RemoteJobsTest extends AbstractJobsTest {
  RemoteJobsTest() {
    super(Door.REMOTE);
  }
}
