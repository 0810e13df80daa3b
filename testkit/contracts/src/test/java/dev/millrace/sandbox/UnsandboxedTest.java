package dev.millrace.sandbox;

import dev.millrace.base.Clock;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// Programs that are run without a sandbox, on a machine with control groups.
final class UnsandboxedTest extends AbstractSandboxTest {
  @TempDir static Path shared;

  private static BubblewrapSandbox sandbox;

  @BeforeAll
  static void open() {
    sandbox = new BubblewrapSandbox(shared.resolve("sandbox"), Clock.system());
  }

  @AfterAll
  static void close() {
    sandbox.close();
  }

  @Override
  Sandbox sandbox() {
    return sandbox;
  }

  @Override
  boolean unsandboxed() {
    return true;
  }
}
