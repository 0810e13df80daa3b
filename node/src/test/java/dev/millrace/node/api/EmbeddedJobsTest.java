package dev.millrace.node.api;

import dev.millrace.node.fixture.Door;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class EmbeddedJobsTest extends AbstractJobsTest {
  EmbeddedJobsTest() {
    super(Door.EMBEDDED);
  }
}
