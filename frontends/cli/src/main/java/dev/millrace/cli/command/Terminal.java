package dev.millrace.cli.command;

import dev.millrace.local.PathArguments;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The context of a command: its streams, its environment, and the user who may interrupt it.
///
/// @param out for results only
/// @param err for errors, one line each, and for progress
public record Terminal(
    InputStream in,
    OutputStream out,
    OutputStream err,
    ProcessContext context,
    Interrupts interrupts) {

  /// What a command needs to know about its process.
  ///
  /// @param localZone supplies the local time zone. It is called only when a time is parsed or
  ///   shown, because the first call is slow: it opens every jar
  /// @param errIsTerminal whether standard error is a terminal
  /// @param outIsTerminal whether standard output is a terminal
  public record ProcessContext(
      Map<String, String> environment,
      Path workingDirectory,
      Supplier<ZoneId> localZone,
      boolean errIsTerminal,
      BooleanSupplier outIsTerminal) {
    public ProcessContext {
      environment = Map.copyOf(environment);
    }

    /// The value of a variable, if it is not empty.
    public Optional<String> variable(String name) {
      return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
  }

  /// Interprets the local paths that the user typed.
  public PathArguments paths() {
    return new PathArguments(context.workingDirectory());
  }

  /// Ctrl-C and SIGTERM.
  public interface Interrupts {
    /// Runs `action` on another thread when a person or the system asks the command to stop. The
    /// command then has `SystemTerminal.GRACE_MILLIS` to end.
    Registration on(Runnable action);

    /// Registers the action that stops a node, for which a signal is the normal way to exit. The
    /// process still exits successfully if the grace period runs out, because the next start
    /// finishes the remaining maintenance.
    default Registration onStopOfNode(Runnable action) {
      return on(action);
    }

    /// Lets the next Ctrl-C run `action` on another thread, instead of stopping the command.
    default Registration interceptNextCtrlC(Runnable action) {
      return () -> {};
    }

    /// Like [#interceptNextCtrlC], for the next SIGTERM and the next SIGHUP.
    default Registration interceptNextTermination(Runnable action) {
      return () -> {};
    }
  }

  /// A registration that is valid until it is closed.
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }
}
