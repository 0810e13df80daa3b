package dev.millrace.node.api;

import dev.millrace.node.fixture.Door;

final class EmbeddedAdminTest extends AbstractAdminTest {
  EmbeddedAdminTest() {
    super(Door.EMBEDDED);
  }
}
