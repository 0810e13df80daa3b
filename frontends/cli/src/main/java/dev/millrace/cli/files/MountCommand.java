package dev.millrace.cli.files;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.local.PathNames;
import dev.millrace.mount.BucketTree;
import dev.millrace.mount.Mount;
import dev.millrace.mount.MountPoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Mounts a bucket as a local folder until the command is stopped or the folder is unmounted.
public final class MountCommand implements Command {
  private static final String TIMEOUT = "--timeout";
  private static final String WRITE = "--write";

  @Override
  public void define(Syntax syntax) {
    syntax
        .words(
            "BUCKET[/PREFIX] DIR",
            2,
            2,
            "The bucket or folder to mount, and an empty or new local folder to mount it on. To unmount it, press Ctrl-C or run 'fusermount3 -u DIR'")
        .flag("Allow writing. A changed file is stored as a new version when it is closed", WRITE)
        .value(
            "TIME",
            "How long file operations wait for an unresponsive node before failing (default: 30s)",
            TIMEOUT)
        .example("millrace mount lab ~/lab")
        .example("millrace mount --write lab/results ~/results");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ObjectName name = ObjectName.parse(arguments.word(0));
    String prefix = name.asFolder().path();
    boolean writable = arguments.flag(WRITE);
    Duration timeout = timeout(arguments);
    MountPoint point = new MountPoint(session.path(arguments.word(1)));
    if (!PathNames.isValidUtf8(point.path())) {
      throw new UsageException("the name of the folder is not valid UTF-8: choose another");
    }
    Path scratch = scratchFolder(session, point, writable);
    // The callback tells the node that a written file may be a copy of files that were read through
    // the mount, so that `millrace erase` can find it.
    BucketTree tree =
        new BucketTree(
            session.files(),
            name.bucket(),
            prefix,
            timeout,
            scratch,
            Clock.system(),
            copied -> session.call(MoveOperations.NOTE_COPY, copied));
    if (tree.isEmpty() && !prefix.isEmpty() && !writable) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_KEY,
          Text.printable(name.toString())
              + ": there are no files in this folder: choose a folder listed by 'millrace ls', or add --write");
    }
    Mount.Use use = writable ? Mount.Use.WRITING : Mount.Use.READING;
    // The first signal ends a writable mount without the usual time limit, which would be too short
    // for storing the open files. A second one stops the command at once.
    var ending = new AtomicBoolean();
    Terminal.Interrupts interrupts = session.terminal().interrupts();
    try (var _ = writable ? interrupts.interceptNextCtrlC(() -> ending.set(true)) : null;
        var _ = writable ? interrupts.interceptNextTermination(() -> ending.set(true)) : null;
        tree) {
      try (Mount mount =
          Mount.start(tree, point, use, e -> session.printNotice("" + e.getMessage()))) {
        point.widenReadAhead();
        announce(new ObjectName(name.bucket(), prefix), point, writable, session);
        awaitEnd(mount, () -> ending.get() || session.stop().requested());
      }
      rescueUnsavedFiles(tree, session);
    }
  }

  private static void rescueUnsavedFiles(BucketTree tree, Session session) {
    tree.rescueUnsavedFiles(
        (file, copy) ->
            session.report(
                ErrorCode.CANCELLED,
                "%s: it was still open, so its changes are stored as %s: if that file is complete, rename it with 'millrace mv'"
                    .formatted(file, copy)),
        session::report);
    for (String lost : tree.unsavedFileNames()) {
      session.report(
          ErrorCode.CANCELLED, lost + ": it was still open, and was not stored: write it again");
    }
  }

  private static Duration timeout(Arguments arguments) {
    Duration timeout = arguments.duration(TIMEOUT, "10s or 2min").orElse(Duration.ofSeconds(30));
    if (timeout.isZero() || timeout.toDays() > 0) {
      throw ValueParser.invalidValue(
          TIMEOUT, arguments.value(TIMEOUT).orElseThrow(), "use a time such as 10s or 2min");
    }
    return timeout;
  }

  /// The folder for the files that are being written through a mount.
  public static Path scratchFolder(Session session, MountPoint point, boolean writable) {
    Path scratch = session.path(session.variable("TMPDIR").orElse("/tmp"));
    if (new MountPoint(scratch).path().startsWith(point.path())
        || (writable && !(Files.isDirectory(scratch) && Files.isWritable(scratch)))) {
      throw MillraceException.invalid(
          "TMPDIR %s: the mount can't keep its temporary files there: set it to a writable folder outside the mount"
              .formatted(PathNames.shown(scratch)));
    }
    return scratch;
  }

  private static void announce(
      ObjectName name, MountPoint point, boolean writable, Session session) {
    if (!session.millrace().remote()) {
      session.printNotice(
          "no node is running, so other commands on this home wait until the mount ends: to avoid this, run 'millrace up' before mounting");
    }
    JsonFields json =
        new JsonFields()
            .with("bucket", name.bucket().value())
            .with("prefix", name.path())
            .with("folder", point.path().toString())
            .with("write", writable);
    session.printResult(
        json,
        Printable.of("mounted " + name + " on " + point.path() + (writable ? "" : ", read-only")));
    session.out().flushQuietly();
  }

  /// Waits until the folder is unmounted and its files are closed, or the command is stopped. Files
  /// stay open after a lazy unmount, and the kernel reports the last `close` slightly late.
  private static void awaitEnd(Mount mount, BooleanSupplier stopped) {
    Duration pollInterval = Duration.ofMillis(200);
    while (!stopped.getAsBoolean() && (mount.mounted() || mount.hasOpenFiles())) {
      Waits.pause("mount", pollInterval);
    }
    if (mount.hasOpenFiles()) {
      Waits.pause("mount", pollInterval);
    }
  }
}
