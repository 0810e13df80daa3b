package dev.millrace.node.api;

import dev.millrace.node.fixture.ConnectionMode;

final class EmbeddedAdminTest extends AbstractAdminTest {
  EmbeddedAdminTest() {
    super(ConnectionMode.EMBEDDED);
  }
}
