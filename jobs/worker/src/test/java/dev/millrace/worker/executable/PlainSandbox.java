package dev.millrace.worker.executable;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxReport;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/// Runs every program as an order that is not to be sandboxed, and does not test the machine first:
/// for tests of what lies around a sandbox.
public final class PlainSandbox implements Sandbox, AutoCloseable {
  final List<RunningProgram> started = new CopyOnWriteArrayList<>();
  private final Path folder;
  private final BubblewrapSandbox plain;

  public PlainSandbox() {
    try {
      folder = Files.createTempDirectory("plain-sandbox");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    plain = new BubblewrapSandbox(folder, Clock.system(), SharedFolders.NONE, DiskScratch.NONE);
  }

  @Override
  public SandboxReport report() {
    return new SandboxReport(
        List.of(new SandboxReport.Property("processor limit", false, false, "for tests", "")));
  }

  @Override
  public RunningProgram start(SandboxRequest request) {
    RunningProgram running =
        plain.start(
            new SandboxRequest(
                request.command(),
                request.environment(),
                request.files(),
                request.limits(),
                true,
                request.folders(),
                Optional.empty()));
    started.add(running);
    return running;
  }

  @Override
  public Path readOnlyFolderParent() {
    return plain.readOnlyFolderParent();
  }

  @Override
  public Path newEnvironmentFolder() {
    return plain.newEnvironmentFolder();
  }

  @Override
  public void close() {
    plain.close();
    try {
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
