package dev.millrace.cli;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.FailureLog;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.jobs.ExecutableOptions;
import dev.millrace.cli.show.StandardOutput;
import dev.millrace.local.BrokenPipe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The command line. It finds the command, runs it, and reports the result as an exit status. A
/// failure is one line on standard error, followed by any [FailureLog] of a job's program.
public final class CommandLine {
  /// When this variable is set to anything, failures are printed with their stack traces.
  private static final String DEBUG_VARIABLE = "MILLRACE_DEBUG";

  /// The commands that need a full installation. The portable client, which can connect to a node
  /// but not run one, refuses them.
  private static final Set<String> NODE_COMMANDS =
      Set.of("up", "down", "setup", "local", "monitor", "catalog", "mount", "workflow");

  private CommandLine() {}

  /// Runs a command line with the streams and signals of this process.
  ///
  /// @param access connects commands to a running node, or opens the store in this process
  /// @return the exit status; everything is closed on return
  public static int run(String[] args, NodeAccess access) {
    return new SystemTerminal().run(args, access);
  }

  /// Runs a command line and returns its exit status. Streams are flushed, but not closed.
  public static int run(String[] args, NodeAccess access, Terminal terminal) {
    List<String> words = new ArrayList<>(Arrays.asList(args));
    String name = takeName(words);
    StandardOutput out = new StandardOutput(terminal.out());
    try {
      int status = run(name, words, access, terminal, out);
      out.flush();
      return status;
    } catch (UsageException e) {
      String why = String.valueOf(e.getMessage());
      Session.printError(
          terminal, e.hasCompleteMessage() ? why : prefix(name) + why + seeAlso(why, name));
      return ExitStatus.WRONG_USAGE;
    } catch (MillraceException e) {
      return reportFailure(e, terminal, out);
    } catch (IOException e) {
      return reportFailure(
          new MillraceException(ErrorCode.IO_ERROR, String.valueOf(e.getMessage()), e),
          terminal,
          out);
    } catch (OutOfMemoryError e) {
      Session.printError(
          terminal,
          "limits: %s: raise this user's limits (ulimit -u, ulimit -v), or -Xmx in MILLRACE_JAVA_OPTS"
              .formatted(e.getMessage()));
      printStackTraceIfDebugging(e, terminal);
      return ExitStatus.FAILED;
    } catch (RuntimeException | Error e) {
      Session.printError(
          terminal,
          "internal error: "
              + e
              + ": please run the command again with "
              + DEBUG_VARIABLE
              + "=1 and report the output");
      printStackTraceIfDebugging(e, terminal);
      return ExitStatus.FAILED;
    }
  }

  /// Finds the command `name`, and either prints its help or runs it. Returns the exit status.
  ///
  /// @param words the command-line arguments, without the command's name
  private static int run(
      String name, List<String> words, NodeAccess access, Terminal terminal, StandardOutput out) {
    @Nullable Command command = Commands.create(name);
    if (command == null) {
      throw new UsageException(
          name.isEmpty()
              ? "no command given"
              : "no such command" + CommandSuggestion.suggestion(name, access));
    }
    Syntax syntax = new Syntax(name, Commands.summary(name).text());
    command.define(syntax);
    if (asksForHelp(name, words)) {
      // `run --exec`, which runs a shell command, has its own help page.
      boolean exec = name.equals("run") && words.stream().anyMatch(CommandLine::isExec);
      out.line((exec ? ExecutableOptions.page() : HelpCommand.page(name)).stripTrailing());
      return ExitStatus.DONE;
    }
    if (!access.runsNodes() && NODE_COMMANDS.contains(name)) {
      throw NodeAccess.needsNodeError(name);
    }
    Arguments arguments = syntax.parse(words);
    try (Session session = new Session(terminal, access, out, arguments)) {
      run(command, arguments, session);
      // Update the information about the cluster that is cached on this machine.
      session.refreshHome();
      return session.status();
    }
  }

  /// Runs a parsed command. If it fails with a message that mentions nodes, the names of their
  /// machines are added to the message.
  private static void run(Command command, Arguments arguments, Session session) {
    try {
      for (String option : arguments.ignoredOptions()) {
        session.printNotice(option + " has no effect with this action and was ignored: see --help");
      }
      command.run(arguments, session);
    } catch (MillraceException e) {
      String message = String.valueOf(e.getMessage());
      String withMachineNames = session.addMachineNames(message);
      throw withMachineNames.equals(message)
          ? e
          : new MillraceException(e.code(), withMachineNames, e);
    }
  }

  // Whether `--help` or `-h` appears before any `--`. For `run` without `--exec`, only the first
  // word counts, because options after the program's name belong to the program: `run --help` asks
  // about `run`, but `run sort -h` passes `-h` to sort.
  private static boolean asksForHelp(String name, List<String> words) {
    int end = words.indexOf("--");
    List<String> beforeSeparator = end < 0 ? words : words.subList(0, end);
    if (name.equals("run") && beforeSeparator.stream().noneMatch(CommandLine::isExec)) {
      return !beforeSeparator.isEmpty() && isHelp(beforeSeparator.getFirst());
    }
    return beforeSeparator.stream().anyMatch(CommandLine::isHelp);
  }

  private static boolean isExec(String word) {
    return word.equals(ExecutableOptions.EXEC) || word.startsWith(ExecutableOptions.EXEC + "=");
  }

  private static boolean isHelp(String word) {
    return word.equals("--help") || word.equals("-h");
  }

  // Removes the command's name from the arguments and returns it, or returns "" if there is none.
  // Global options may come before the name. They are skipped, together with the separate value of
  // `--home` or `--wait`. `--version` and `--help` stand for the commands `version` and `help`.
  private static String takeName(List<String> words) {
    for (int i = 0; i < words.size(); i++) {
      switch (words.get(i)) {
        case "--json", "--progress", "--no-progress" -> {}
        case "--home", "--wait" -> i++;
        case String word when word.startsWith("--home=") || word.startsWith("--wait=") -> {}
        case "--version", "-V" -> {
          words.remove(i);
          return "version";
        }
        case "--help", "-h" -> {
          words.remove(i);
          return "help";
        }
        default -> {
          return words.remove(i);
        }
      }
    }
    return "";
  }

  private static int reportFailure(
      MillraceException failure, Terminal terminal, StandardOutput out) {
    out.flushQuietly(); // The output so far comes before the message.
    // If writing to standard output failed, report that instead. If the only problem is that the
    // reader closed the pipe, as `head` does, exit without a message.
    MillraceException reported = out.failure().orElse(failure);
    if (BrokenPipe.isCauseOf(reported)) {
      return ExitStatus.READER_GONE;
    }
    Session.printError(terminal, String.valueOf(reported.getMessage()));
    FailureLog.print(reported, terminal);
    printStackTraceIfDebugging(reported, terminal);
    return ExitStatus.FAILED;
  }

  private static void printStackTraceIfDebugging(Throwable failure, Terminal terminal) {
    if (terminal.context().variable(DEBUG_VARIABLE).isEmpty()) {
      return;
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      Session.printError(terminal, cause.toString());
      for (StackTraceElement element : cause.getStackTrace()) {
        Session.printError(terminal, "  at " + element);
      }
    }
  }

  private static String prefix(String name) {
    return name.isEmpty() ? "" : Text.printable(name) + ": ";
  }

  // Returns the reference to a help page that is appended to a usage error, in parentheses if the
  // message is a question. For an unknown command, and for `help` itself, it refers to the list of
  // commands.
  private static String seeAlso(String message, String name) {
    boolean hasOwnPage = Commands.names().contains(name) && !name.equals("help");
    String page = "see 'millrace help" + (hasOwnPage ? " " + name : "") + "'";
    return message.endsWith("?") ? " (" + page + ")" : ": " + page;
  }
}
