package dev.millrace.node.api;

import dev.millrace.node.fixture.Door;

final class EmbeddedFilesTest extends AbstractFilesTest {
  EmbeddedFilesTest() {
    super(Door.EMBEDDED);
  }
}
