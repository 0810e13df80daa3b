package dev.millrace.node.api;

import dev.millrace.node.fixture.ConnectionMode;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class RemoteAdminTest extends AbstractAdminTest {
  RemoteAdminTest() {
    super(ConnectionMode.REMOTE);
  }
}
