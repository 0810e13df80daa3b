package dev.millrace.node.api;

import dev.millrace.node.fixture.ConnectionMode;

final class EmbeddedFilesTest extends AbstractFilesTest {
  EmbeddedFilesTest() {
    super(ConnectionMode.EMBEDDED);
  }
}
