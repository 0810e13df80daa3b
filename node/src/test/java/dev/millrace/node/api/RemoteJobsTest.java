package dev.millrace.node.api;

import dev.millrace.node.fixture.ConnectionMode;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class RemoteJobsTest extends AbstractJobsTest {
  RemoteJobsTest() {
    super(ConnectionMode.REMOTE);
  }
}
