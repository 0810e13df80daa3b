package dev.millrace.sandbox;

import dev.millrace.worker.executable.PlainSandbox;
import org.junit.jupiter.api.AutoClose;

/// The stand-in that the tests of workers and balancers use. It gets the same orders as a real
/// sandbox.
final class PlainSandboxTest extends AbstractSandboxTest {
  @AutoClose private final PlainSandbox sandbox = new PlainSandbox();

  @Override
  Sandbox sandbox() {
    return sandbox;
  }

  @Override
  boolean unsandboxed() {
    return false;
  }
}
